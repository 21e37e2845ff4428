// Compiles the sources to dist, and puts the generated code and the licence where the package needs them.
'use strict';

const { execFileSync } = require('node:child_process');
const fs = require('node:fs');
const path = require('node:path');

const root = path.resolve(__dirname, '..');
const dist = path.join(root, 'dist');

fs.rmSync(dist, { recursive: true, force: true });
const compiler = path.join(require.resolve('typescript/package.json'), '..', 'bin', 'tsc');
execFileSync(process.execPath, [compiler, '--project', root], { stdio: 'inherit' });
fs.cpSync(path.join(root, 'src', 'generated'), path.join(dist, 'generated'), { recursive: true });
fs.copyFileSync(path.join(root, '..', '..', 'LICENSE'), path.join(root, 'LICENSE'));
