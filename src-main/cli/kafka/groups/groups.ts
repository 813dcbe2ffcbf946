import { type ListedGroup, listGroups } from '../../../../broker-core/client/admin/groups.ts'
import { formatRow, widthOf, capitalized } from '../../shell/columns.ts'
import { defineCommand } from '../../shell/command.ts'
import { UsageFailure } from '../../shell/failure.ts'
import { flag, text } from '../../shell/options.ts'

const types = ['classic', 'consumer', 'share', 'streams']

const columnWidth = 20

/** A classic group that has only committed offsets has an empty protocol type, and counts as a consumer group too. */
const isConsumerGroup = ({ type, protocolType }: ListedGroup): boolean =>
  type === 'consumer' || (type === 'classic' && ['', 'consumer'].includes(protocolType))

/** The equivalent of `kafka-groups.sh`. */
export const groups = defineCommand({
  summary: 'Lists groups of all types.',
  options: {
    list: flag('list the groups'),
    'group-type': text('TYPE', types.join(', ')),
    protocol: text('PROTOCOL', 'only groups of this protocol, such as consumer or connect'),
    consumer: flag('only consumer groups'),
    share: flag('only share groups'),
    streams: flag('only streams groups'),
  },
  examples: ['--list'],
  async run(context) {
    // `given` has the values of the options above.
    const { given, io } = context
    if (!given.list) throw new UsageFailure('Command must include exactly one action: --list.')
    const type = given['group-type']?.toLowerCase() ?? (given.share ? 'share' : given.streams ? 'streams' : undefined)
    if (type !== undefined && !types.includes(type))
      throw new UsageFailure(`--group-type must be a valid group type: ${types.join(', ')}`)
    const listing = await listGroups(await context.connect())
    const found = listing.groups.filter(
      group =>
        (type === undefined || group.type === type) &&
        (given.protocol === undefined || group.protocolType === given.protocol) &&
        (!given.consumer || isConsumerGroup(group)),
    )
    if (given.json) {
      const rows = found.map(it => ({ group: it.groupId, type: it.type, protocol: it.protocolType, state: it.state }))
      return io.write(`${JSON.stringify(rows, null, 2)}\n`)
    }
    const groupIds = found.map(it => it.groupId)
    const widths = [widthOf(groupIds, columnWidth), columnWidth, columnWidth]
    const rows = found.map(it => [it.groupId, capitalized(it.type), it.protocolType])
    await io.write([['GROUP', 'TYPE', 'PROTOCOL'], ...rows].map(cells => formatRow(cells, widths)).join(''))
  },
})
