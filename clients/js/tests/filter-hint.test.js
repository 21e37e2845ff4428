'use strict';

const assert = require('node:assert/strict');
const { test } = require('node:test');
const { filterHint } = require('nexusd-client/dist/filter-hint.js');

test('should name the filter that foreign wildcards have meant', () => {
  const lastWords = ['orders/+', 'a>b', 'orders.*', 'orders.>', 'orders/eu*'].map((filter) => filterHint(filter)?.split(' ').at(-1));
  assert.deepEqual(lastWords, [undefined, undefined, "'orders/+'?", "'orders/#'?", 'rest']);
});
