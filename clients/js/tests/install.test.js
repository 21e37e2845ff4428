'use strict';

const assert = require('node:assert/strict');
const { execFileSync } = require('node:child_process');
const fs = require('node:fs');
const os = require('node:os');
const path = require('node:path');
const { test } = require('node:test');
const { pathToFileURL } = require('node:url');

const ROOT = path.resolve(__dirname, '..', '..', '..');

test('should be installed from a git URL of the repository', (t) => {
  const work = fs.mkdtempSync(path.join(os.tmpdir(), 'nexusd-git-'));
  t.after(() => fs.rmSync(work, { recursive: true }));
  const [repository, application] = ['repository', 'application'].map((name) => path.join(work, name));
  const run = (cwd, program, ...args) => execFileSync(program, args, { cwd, encoding: 'utf8', stdio: 'pipe' });
  const filter = (file) => !['node_modules', 'dist', 'target'].includes(path.basename(file));
  for (const file of ['package.json', '.gitignore', 'LICENSE', 'clients/js']) {
    fs.cpSync(path.join(ROOT, file), path.join(repository, file), { recursive: true, filter });
  }
  run(repository, 'git', 'init');
  run(repository, 'git', 'add', '.');
  run(repository, 'git', '-c', 'user.name=test', '-c', 'user.email=test@example.invalid', 'commit', '-m', 'Sources');
  fs.mkdirSync(application);
  fs.writeFileSync(path.join(application, 'package.json'), '{}');
  run(application, 'npm', 'install', '--prefer-offline', '--no-audit', `git+${pathToFileURL(repository)}`);
  const program = "import { NexusdClient } from 'nexusd-client'; console.log(typeof new NexusdClient('a:1').request)";
  assert.equal(run(application, process.execPath, '--input-type=module', '--eval', program), 'function\n');
  const installed = path.join(application, 'node_modules', 'nexusd-client');
  assert.ok(fs.existsSync(path.join(installed, require(path.join(installed, 'package.json')).types)));
});
