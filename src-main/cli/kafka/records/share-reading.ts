import type { KafkaClient } from '../../../../broker-core/client/kafka-client.ts'
import { readConsumerProperties } from '../../../../broker-core/client/properties/consumer-properties.ts'
import { refusedInShareGroups, shareSettingsOf } from '../../../../broker-core/client/properties/share-properties.ts'
import { ShareReader, type ShareSettings } from '../../../../broker-core/client/share/share-reader.ts'
import { expectShareGroups } from '../../../../broker-core/client/share/share-membership.ts'
import { consumerProperties } from '../../connection/client-properties.ts'
import type { CommandContext } from '../../shell/command.ts'
import { UsageFailure } from '../../shell/failure.ts'
import type { Options } from '../../shell/options.ts'
import { connectionProperties } from '../../shell/properties.ts'

export interface ShareReading {
  readonly client: KafkaClient
  /** Adds a member to the group. Without `acknowledged`, acknowledgements that fail are reported as warnings. */
  readonly join: (acknowledged?: ShareSettings['acknowledged']) => ShareReader
}

/** Checks the properties of a share consumer and connects. Throws if the cluster has no share groups. */
export async function connectToShare(
  { connect, io }: Pick<CommandContext<Options>, 'connect' | 'io'>,
  { topic, groupId }: { readonly topic: string; readonly groupId: string },
  given: ReadonlyMap<string, string>,
): Promise<ShareReading> {
  const refused = Object.keys(refusedInShareGroups).filter(name => given.has(name))
  if (refused.length > 0) throw new UsageFailure(`${refused.join(', ')} cannot be set when using a share group.`)
  const mode = given.get('share.acquire.mode')?.toLowerCase() ?? 'batch_optimized'
  if (mode !== 'batch_optimized' && mode !== 'record_limit')
    throw new UsageFailure(`share.acquire.mode must be batch_optimized or record_limit, not ${mode}.`)
  const others = new Map([...given].filter(([name]) => !/^share\.(acquire|acknowledgement)\.mode$/.test(name)))
  const { properties, options } = consumerProperties(others, io)
  const values = readConsumerProperties(properties)
  // Consuming acquires records that other members then don't get, so it counts as a write.
  const client = await connect({ topics: [topic], properties: connectionProperties(given), options })
  await expectShareGroups(client)
  if (client.cluster().topics.get(topic)?.error === 'UNKNOWN_TOPIC_OR_PARTITION')
    io.printError(`topic ${topic} does not exist: waiting for it`)
  const warn: ShareSettings['acknowledged'] = results => {
    for (const { error } of results)
      if (error !== undefined) io.printError(`WARNING: records will be redelivered: ${error.message}`)
  }
  const settings = { ...shareSettingsOf({ ...values, 'share.acquire.mode': mode }), groupId, topics: [topic] }
  return { client, join: (acknowledged = warn) => new ShareReader(client, { ...settings, acknowledged }) }
}
