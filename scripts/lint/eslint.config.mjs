import js from '@eslint/js';
import globals from 'globals';
import typescript from 'typescript-eslint';

export default [
  js.configs.recommended,
  ...typescript.configs.recommended.map((config) => ({ ...config, files: ['**/*.{ts,tsx,mts,cts}'] })),
  { languageOptions: { globals: globals.node } },
  { files: ['src/main/console/**'], languageOptions: { globals: globals.browser } },
];
