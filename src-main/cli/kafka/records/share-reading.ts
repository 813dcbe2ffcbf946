// Connects the CLI's share consumers, and validates the consumer properties that the user has given for them.
import type { KafkaClient } from '../../../../broker-core/client/kafka-client.ts'
import { readConsumerProperties } from '../../../../broker-core/client/properties/consumer-properties.ts'
import { refusedInShareGroups, extractShareFetchSettings } from '../../../../broker-core/client/properties/share-properties.ts'
import { ShareReader, type ShareReaderSettings } from '../../../../broker-core/client/share/share-reader.ts'
import { expectShareGroups } from '../../../../broker-core/client/share/share-membership.ts'
import { consumerProperties } from '../../connection/client-properties.ts'
import type { CommandContext } from '../../shell/command.ts'
import { UsageFailure } from '../../shell/failure.ts'
import type { Options } from '../../shell/options.ts'
import { connectionProperties } from '../../shell/properties.ts'

export interface ShareReading {
  readonly client: KafkaClient
  /** Adds a member to the group. The callback receives the results of acknowledgements. By default, failures are printed as warnings. */
  readonly join: (acknowledged?: ShareReaderSettings['acknowledged']) => ShareReader
}

/** Checks the properties of a share consumer and connects. Throws if the cluster has no share groups. */
export async function connectToShare(
  { connect, io }: Pick<CommandContext<Options>, 'connect' | 'io'>,
  { topic, groupId }: { readonly topic: string; readonly groupId: string },
  givenProperties: ReadonlyMap<string, string>,
): Promise<ShareReading> {
  const forbiddenNames = Object.keys(refusedInShareGroups).filter(name => givenProperties.has(name))
  if (forbiddenNames.length > 0) throw new UsageFailure(`${forbiddenNames.join(', ')} cannot be set when using a share group.`)
  const acquireMode = givenProperties.get('share.acquire.mode')?.toLowerCase() ?? 'batch_optimized'
  if (acquireMode !== 'batch_optimized' && acquireMode !== 'record_limit')
    throw new UsageFailure(`share.acquire.mode must be batch_optimized or record_limit, not ${acquireMode}.`)
  // The two properties that only share consumers have are removed, so that the rest can be parsed like those of any consumer.
  const commonProperties = new Map(
    [...givenProperties].filter(([name]) => !/^share\.(acquire|acknowledgement)\.mode$/.test(name)),
  )
  const { properties, options } = consumerProperties(commonProperties, io)
  const parsedProperties = readConsumerProperties(properties)
  // For the connection's read-only check, consuming counts as a write, because it acquires records that other members then don't get.
  const client = await connect({ topics: [topic], properties: connectionProperties(givenProperties), options })
  await expectShareGroups(client)
  if (client.cluster().topics.get(topic)?.error === 'UNKNOWN_TOPIC_OR_PARTITION')
    io.printError(`topic ${topic} does not exist: waiting for it`)
  const warnAboutFailures: ShareReaderSettings['acknowledged'] = results => {
    for (const { error } of results)
      if (error !== undefined) io.printError(`WARNING: records will be redelivered: ${error.message}`)
  }
  const settings = {
    ...extractShareFetchSettings({ ...parsedProperties, 'share.acquire.mode': acquireMode }),
    groupId,
    topics: [topic],
  }
  return { client, join: (acknowledged = warnAboutFailures) => new ShareReader(client, { ...settings, acknowledged }) }
}
