// `node test/package/freeze.mjs COMMIT [CHECKOUT]` freezes a release into test/fixtures/releases. CHECKOUT is a folder that has the files of
// that commit already; without it they are exported, installed and built in a temporary folder.
// `node test/package/freeze.mjs --results NAME CHECKOUT` adds the results of new programs to a frozen release, which is built in CHECKOUT.
import { resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import { runnerImport } from 'vite'

const addsResults = process.argv[2] === '--results'
const [commit, checkout] = process.argv.slice(addsResults ? 3 : 2)
if (commit === undefined || (addsResults && checkout === undefined)) {
  console.error('usage: node test/package/freeze.mjs COMMIT [CHECKOUT], or --results NAME CHECKOUT')
  process.exit(2)
}
const { module } = await runnerImport(fileURLToPath(import.meta.resolve('../helpers/releases/freeze.ts')), {
  configFile: false,
  logLevel: 'error',
})
const record = addsResults ? module.addResults : module.freeze
console.log(`Frozen in ${await record(commit, checkout && resolve(checkout))}`)
