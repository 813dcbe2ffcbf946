// `node test/bench/scale/serve.mjs [--scale FACTOR] [--conditions LIST] [--nearby]` serves the simulated cluster and its schema registry
// on loopback until it is stopped, and prints their addresses. `--nearby` removes the limits of the link.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { parseArgs } from 'node:util'
import { fail } from '../../../src-main/setup/steps.mjs'
import { buildTool } from '../../helpers/project/build-tool.mjs'
import { conditionsOption } from './conditions.mjs'

const options = { scale: { type: 'string', default: '1' }, conditions: { type: 'string' }, nearby: { type: 'boolean' } }
const { scale, conditions, nearby = false } = parseArgs({ options }).values
if (!(Number(scale) > 0)) fail(`--scale must be a positive number, not "${scale}"`)
if (conditions !== undefined && !conditionsOption.isValid(conditions))
  fail(`--conditions must be ${conditionsOption.expected}, not "${conditions}"`)

const scratch = mkdtempSync(join(tmpdir(), 'brokerbench-bench-'))
process.once('exit', () => rmSync(scratch, { recursive: true, force: true }))
for (const event of ['SIGINT', 'SIGTERM', 'disconnect']) process.once(event, () => process.exit())
const { startCompany } = await import(
  pathToFileURL(await buildTool(join(import.meta.dirname, 'company.ts'), scratch, 'company.mjs')).href
)
const company = await startCompany({ scale: Number(scale), conditions: conditions?.split(',') ?? [], isNearby: nearby })

if (process.send === undefined) {
  process.stdout.write(`ready bootstrap=${company.description.bootstrap} registry=${company.description.registry}\n`)
} else {
  process.on('message', ({ id, method, argument }) => process.send({ id, result: company[method](argument) }))
  process.send(company.description)
}
