import { deleteGroupOffsets } from '../../broker-core/client/admin/group-offsets.ts'
import { row, widthOf } from './columns.ts'
import { chosenGroups, type GroupsContext } from './consumer-groups.ts'
import { UsageFailure } from './failure.ts'
import { placesOf } from './groups-reset.ts'

/** `consumer-groups --delete-offsets`: prints the result for each partition. */
export async function runDeleteOffsets(context: GroupsContext): Promise<void> {
  const { given, io } = context
  if (given.topic.length === 0) throw new UsageFailure('Option [delete-offsets] takes the following option: [topic]')
  const client = await context.connect({ topics: null, writes: true })
  for (const group of await chosenGroups(client, context)) {
    const outcomes = await deleteGroupOffsets(client, group, placesOf(client, given.topic))
    const failed = outcomes.filter(it => it.error !== 'NONE')
    if (given.json) {
      await io.write(`${JSON.stringify(outcomes, null, 2)}\n`)
      continue
    }
    if (failed.length === 0) await io.write(`Request succeeded for deleting offsets from group ${group}.\n`)
    else io.complain('Error: Encountered some partition-level error, see the follow-up details.')
    const widths = [widthOf(outcomes.map(it => it.topic)), 10, 15]
    const rows = outcomes.map(it => [it.topic, it.partition, it.error === 'NONE' ? 'Successful' : `Error: ${it.message}`])
    await io.write(`\n${[['TOPIC', 'PARTITION', 'STATUS'], ...rows].map(cells => row(cells, widths)).join('')}`)
  }
}
