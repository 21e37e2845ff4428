import type { sidecar } from './rpc.js';

/** A 64-bit number of the protocol, in two halves. */
export interface Int64 {
  readonly low: number;
  readonly high: number;
  readonly unsigned: boolean;
}

/** Returns a time or a count, which are far below the limit of exact numbers. */
export function toNumber(value: Int64): number {
  return (value.unsigned ? value.high >>> 0 : value.high) * 2 ** 32 + (value.low >>> 0);
}

export function isZero(value: Int64): boolean {
  return value.low === 0 && value.high === 0;
}

/** Returns a whole number in the form in which the generated code encodes it. */
export function fromNumber(value: number): sidecar.Message['timestampMs'] {
  const bits = BigInt(Math.trunc(value));
  const halves: Int64 = {
    low: Number(BigInt.asIntN(32, bits)),
    high: Number(BigInt.asIntN(32, bits >> 32n)),
    unsigned: false,
  };
  return halves as sidecar.Message['timestampMs'];
}
