// `node test/package/freeze.mjs COMMIT [CHECKOUT]` freezes a release into test/fixtures. CHECKOUT is a disposable folder that has the
// files of that commit already; without it they are exported, installed and built in a temporary folder.
import { resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import { runnerImport } from 'vite'

const [commit, checkout] = process.argv.slice(2)
if (commit === undefined) {
  console.error('usage: node test/package/freeze.mjs COMMIT [CHECKOUT]')
  process.exit(2)
}
const { module } = await runnerImport(fileURLToPath(import.meta.resolve('./freeze.ts')), { configFile: false, logLevel: 'error' })
console.log(`Frozen in ${await module.freeze(commit, checkout && resolve(checkout))}`)
