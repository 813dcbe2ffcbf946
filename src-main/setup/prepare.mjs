// npm runs this before it packs the project, and when it installs the project from a git address, because the package has only built files.
import { spawnSync } from 'node:child_process'
import { copyFileSync, cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { ensureBuild, fail, isCheckout, printProgress, projectFolder } from './steps.mjs'

// After `npm ci` in a checkout, `npm start` and `npm test` build what they need.
if (isCheckout && process.env.npm_command !== 'ci') {
  ensureBuild(printProgress)
  writeTypes()
}

/** Writes the type declarations of the library and of the client for programs that use them. */
function writeTypes() {
  const types = join(projectFolder, 'out', 'types')
  compile('src-main/library/test-cluster')
  // TypeScript only finds the declarations of a CommonJS file in a .d.cts file.
  copyFileSync(join(types, 'index.d.ts'), join(types, 'index.d.cts'))
  const all = join(types, 'all')
  rmSync(all, { recursive: true, force: true })
  compile('src-main/library/client')
  for (const folder of ['client', 'client-cjs']) {
    rmSync(join(types, folder), { recursive: true, force: true })
    for (const file of declarationsFrom('src-main/library/client/index.d.ts', all))
      cpSync(join(all, file), join(types, folder, file))
  }
  writeFileSync(join(types, 'client-cjs', 'package.json'), '{ "type": "commonjs" }\n')
  rmSync(all, { recursive: true })
}

/** @param {string} folder */
function compile(folder) {
  const compiler = join(projectFolder, 'node_modules', 'typescript', 'bin', 'tsc')
  // `npm run typecheck` checks these sources. The declarations are the same without a second check.
  const args = [compiler, '-p', join(folder, 'tsconfig.declarations.json'), '--noCheck']
  const { status } = spawnSync(process.execPath, args, { cwd: projectFolder, stdio: ['ignore', 2, 2] })
  if (status !== 0) fail(`The type declarations of ${folder} could not be written; see the message above.`)
}

/**
 * The declaration file and all those that it imports, directly or indirectly.
 * @param {string} entry
 * @param {string} folder
 */
function declarationsFrom(entry, folder) {
  const found = new Set([entry])
  for (const file of found) {
    const text = readFileSync(join(folder, file), 'utf8')
    for (const [, target] of text.matchAll(/(?:from |import\()['"](\.[^'"]+)\.ts['"]/g))
      found.add(join(dirname(file), `${target}.d.ts`))
  }
  return found
}
