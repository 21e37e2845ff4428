/** Reads the fields of an encoded message one after the other, without creating objects. */
export class Fields {
  number = 0;
  /** The bytes of the value of the current field. */
  start = 0;
  end: number;
  /** The value of a varint, exact up to 2 ** 53. */
  integer = 0;

  constructor(
    private readonly bytes: Buffer,
    from = 0,
    private limit = bytes.length,
  ) {
    this.end = from;
  }

  /** Continues with the fields of the current value of another reader. */
  enter(outer: Fields): void {
    this.end = outer.start;
    this.limit = outer.end;
  }

  next(): boolean {
    if (this.end >= this.limit) {
      return false;
    }
    const tag = this.#varint();
    const type = tag & 7;
    this.number = tag >>> 3;
    if (type === 0) {
      this.integer = this.#varint();
    } else {
      const length = type === 2 ? this.#varint() : type === 1 ? 8 : type === 5 ? 4 : Infinity;
      this.start = this.end;
      this.end += length;
    }
    if (!(this.end <= this.limit)) {
      throw new RangeError('the daemon has sent a malformed message');
    }
    return true;
  }

  #varint(): number {
    let byte = this.bytes[this.end++] as number;
    if (byte < 0x80) {
      return byte;
    }
    let value = byte & 0x7f;
    for (let factor = 0x80; byte >= 0x80; factor *= 0x80) {
      byte = this.bytes[this.end++] as number;
      value += (byte & 0x7f) * factor;
    }
    return value;
  }
}
