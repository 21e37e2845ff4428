import { NexusdError } from './errors.js';

/** Checks one argument or option, and throws `INVALID_ARGUMENT` if it is wrong. */
export type Rule = (name: string, value: unknown) => void;

/** A rule for each option. */
export type Rules<Options> = { readonly [Name in keyof Options]-?: Rule };

/** The limit of the protocol's counts, and of the timers of Node.js. */
export const MAX_INT32 = 2 ** 31 - 1;

const MAX_WARNED = 100;
const warned = new Set<string>();

/** Returns the error for a wrong value. Texts and objects may be secrets, so only their type is named. */
export function invalid(name: string, value: unknown, rule: string): NexusdError {
  const isShown = value === undefined || value === null || typeof value === 'number' || typeof value === 'boolean';
  const shown = isShown ? String(value) : `of type ${typeOf(value)}`;
  return new NexusdError('INVALID_ARGUMENT', `${name} is ${shown}; it must be ${rule}`);
}

function typeOf(value: unknown): string {
  return Object.prototype.toString.call(value).slice('[object '.length, -1);
}

export function rule(text: string, holds: (value: unknown) => boolean): Rule {
  return (name, value) => {
    if (!holds(value)) {
      throw invalid(name, value, text);
    }
  };
}

export const flag = rule('true or false', (value) => typeof value === 'boolean');
export const callable = rule('a function', (value) => typeof value === 'function');
const object = rule('a plain object', (value) => typeOf(value) === 'Object');

export const text: Rule = (name, value) => {
  if (typeof value !== 'string') {
    throw invalid(name, value, 'a string');
  }
  // It would be encoded as invalid UTF-8, for which a daemon refuses the whole batch.
  if (/\p{Surrogate}/u.test(value)) {
    throw new NexusdError('INVALID_ARGUMENT', `${name} contains half of a surrogate pair; use toWellFormed()`);
  }
};

export const textList: Rule = (name, value) => {
  if (!Array.isArray(value)) {
    throw invalid(name, value, 'an array of strings');
  }
  [...value].forEach((item, index) => text(`${name}[${index}]`, item));
};

export const textsByName: Rule = (name, value) => {
  object(name, value);
  for (const [key, item] of Object.entries(value as object)) {
    text(`a name in ${name}`, key);
    text(`${name}.${key}`, item);
  }
};

export function number(min: number, max = MAX_INT32): Rule {
  return rule(`a number from ${min} to ${max}`, (value) => typeof value === 'number' && value >= min && value <= max);
}

export function integer(min: number, max = MAX_INT32): Rule {
  const holds = (value: unknown): boolean => Number.isInteger(value) && Number(value) >= min && Number(value) <= max;
  return rule(`an integer from ${min} to ${max}`, holds);
}

/** A time that the daemon measures. */
export const duration = number(0, Number.MAX_SAFE_INTEGER);

/** A limit that the client applies itself. */
export const limit = number(0, Infinity);

export function oneOf(...choices: string[]): Rule {
  return (name, value) => {
    text(name, value);
    if (!choices.includes(value as string)) {
      throw new NexusdError('INVALID_ARGUMENT', `${name} is '${value}'; it must be one of ${choices.join(', ')}`);
    }
  };
}

/** Returns the rule for an object of options. An unknown option causes one warning of the process; `undefined` and `null` are not set. */
export function options<Options>(rules: Rules<Options>): Rule {
  const byName = new Map<string, Rule>(Object.entries(rules));
  return (name, value) => {
    object(name, value);
    for (const key in value as object) {
      const item = (value as Record<string, unknown>)[key];
      const check = byName.get(key);
      if (check === undefined) {
        warnOnce(`'${key}' in ${name} is unknown and has no effect; known are ${[...byName.keys()].join(', ')}`);
      } else if (item !== undefined && item !== null) {
        check(key, item);
      }
    }
  };
}

/** Emits a warning of the process, unless it was emitted before. */
export function warnOnce(warning: string, code = 'NEXUSD_OPTION'): void {
  if (!warned.has(warning) && warned.size < MAX_WARNED) {
    warned.add(warning);
    process.emitWarning(warning, { type: 'NexusdWarning', code });
  }
}
