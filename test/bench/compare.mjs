// `brokerbench compare` on two topics of orders, in each format.
import { measureCommand, startWithRegistry } from './command.mjs'
import { measureColumns } from '../helpers/benchmarks/measure.mjs'
import { createOrder, fillOrders, formats } from './orders.mjs'

export const caption = 'compares two topics of 500,000 orders by `--link id`.'
export const prepare = startWithRegistry
export const parts = { link: (run, cluster) => measureColumns(formats, format => link(run, cluster, format)) }

/** The second topic lacks one order in this many, and has the preceding one twice. */
const defectInterval = 1_000

async function link(run, cluster, format) {
  const defects = run.scale(500)
  const count = defects * defectInterval
  const topics = [`orders-${format}`, `payments-${format}`]
  const toRecord = index => ({ order: createOrder(index % defectInterval === 77 ? index - 1 : index) })
  await fillOrders(run, cluster, topics[0], { count, format })
  await fillOrders(run, cluster, topics[1], { count, format, toRecord })
  const args = ['compare', ...topics, '--link', 'id', '--settled', '--json']
  const { stdout, seconds, peakMb } = await measureCommand(run, cluster, args, { expectedStatus: 1 })
  const { missing, duplicated, outOfOrder } = JSON.parse(stdout).counts
  if (missing !== defects || duplicated !== defects || outOfOrder !== 0) throw new Error(`Wrong result: ${stdout}`)
  return { 'time, s': seconds, 'peak memory, MB': peakMb }
}
