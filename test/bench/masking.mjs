// `brokerbench slice` with more and more fields masked, in each format.
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { measureCommand, startWithRegistry } from './command.mjs'
import { measureColumns } from '../helpers/benchmarks/measure.mjs'
import { fillOrders, formats } from './orders.mjs'

export const caption = 'slices orders, in records/s. Masking uses one core, and caches the pseudonyms of repeated values.'
export const prepare = startWithRegistry
export const parts = { masking: (run, cluster) => measureColumns(formats, format => mask(run, cluster, format)) }

const cases = [
  { label: 'name and email', count: 100_000, args: ['--mask', 'value.customer.name', '--mask', 'value.customer.email'] },
  { label: 'all fields and the key', count: 20_000, args: ['--anonymize'] },
]

async function mask(run, cluster, format) {
  const destination = ['--data', cluster.dataFolder, '--out', join(run.scratch, 'slice.bundle'), '--overwrite']
  // Reviewed names are in the user's data directory, not in that of the slice's target.
  const env = { XDG_DATA_HOME: run.scratch }
  const userFolder = join(run.scratch, 'brokerbench')
  mkdirSync(userFolder, { recursive: true })
  const figures = {}
  for (const [index, { label, count, args }] of cases.entries()) {
    const topic = `${format}-${index}`
    await fillOrders(run, cluster, topic, { count: run.scale(count), format })
    const answers = { version: 1, topics: [{ topic, keep: ['lines', 'price'], replace: [], maps: [] }] }
    writeFileSync(join(userFolder, 'masking-names.json'), JSON.stringify(answers))
    const { seconds } = await measureCommand(run, cluster, ['slice', topic, ...args, ...destination], { env })
    figures[label] = run.scale(count) / seconds
  }
  return figures
}
