// Packs the client, installs the package in a project of its own, and runs the tests there. They need a built daemon: the jar in
// NEXUSD_JAR, otherwise the one in the target directory of the project.
'use strict';

const { execFileSync } = require('node:child_process');
const fs = require('node:fs');
const path = require('node:path');

const root = path.resolve(__dirname, '..');
const { name, version, devDependencies } = require('../package.json');
const consumer = path.join(root, 'target');
const jar = path.resolve(process.env.NEXUSD_JAR ?? path.join(root, '..', '..', 'target', 'nexusd.jar'));

function run(program, args, options) {
  execFileSync(program, args, { stdio: 'inherit', shell: process.platform === 'win32', ...options });
}

if (!fs.existsSync(jar)) {
  console.error(`${jar} is missing; build it with \`mvn -DskipTests package\`, or name another one in NEXUSD_JAR`);
  process.exit(1);
}
fs.rmSync(consumer, { recursive: true, force: true });
fs.cpSync(path.join(root, 'tests'), consumer, { recursive: true });
run('npm', ['pack', '--pack-destination', consumer], { cwd: root });
const manifest = {
  private: true,
  dependencies: { [name]: `file:${name}-${version}.tgz`, '@types/node': devDependencies['@types/node'] },
};
fs.writeFileSync(path.join(consumer, 'package.json'), JSON.stringify(manifest));
run('npm', ['install', '--prefer-offline', '--no-audit', '--no-fund', '--ignore-scripts'], { cwd: consumer });

const compiler = path.join(require.resolve('typescript/package.json'), '..', 'bin', 'tsc');
const rules = ['--ignoreConfig', '--strict', '--noEmit', '--target', 'es2025', '--module', 'nodenext', '--types', 'node'];
run(process.execPath, [compiler, ...rules, 'consumer.ts'], { cwd: consumer });

const tests = fs.readdirSync(consumer).filter((file) => file.endsWith('.test.js'));
const logs = path.join(consumer, 'logs');
fs.mkdirSync(logs);
run(process.execPath, ['--test', '--test-reporter=spec', ...process.argv.slice(2), ...tests], {
  cwd: consumer,
  env: { ...process.env, NEXUSD_JAR: jar, NEXUSD_TEST_LOGS: logs },
});
