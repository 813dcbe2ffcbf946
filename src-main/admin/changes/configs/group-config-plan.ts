import { groupRules } from '../../../../broker-core/broker/controller/group-config-rules.ts'
import { type ConfigValue, describeConfigs } from '../../../../broker-core/client/admin/configs.ts'
import type { KafkaClient } from '../../../../broker-core/client/kafka-client.ts'
import { plainReason } from '../../../base/failures.ts'
import type { ChangeOf } from '../../../contract/calls/changes.ts'
import type { Effect } from '../../../contract/views/changes.ts'
import { changeGroupSetting, describeGroupConfigs } from '../../groups/group-views.ts'
import type { PreparedChange } from '../prepared-change.ts'
import { knownEffect, unknownEffect } from '../effects.ts'
import {
  type CurrentConfig,
  describeEdit,
  findUnapplied,
  findUndoProblem,
  formatConfigAmount,
  listEdits,
  toDifference,
} from './config-edits.ts'
import { validateEdits } from './validate-edits.ts'

const deadLetterTopicConfig = 'errors.deadletterqueue.topic.name'

export async function planGroupConfig(
  client: KafkaClient,
  request: ChangeOf<'groups.changeSetting'>,
  signal: AbortSignal,
): Promise<PreparedChange> {
  const { group, name, value } = request
  const readEntries = async () => (await describeGroupConfigs(client, group, signal)).map(toEntry)
  const entries = await readEntries()
  const edits = listEdits(entries, { [name]: value })
  const deadLetterTopic = name === deadLetterTopicConfig ? (edits[0]?.override ?? '') : ''
  const topicEffects = deadLetterTopic === '' ? [] : await checkDeadLetterTopic(client, deadLetterTopic, signal)
  const differences = edits.map(edit => ({
    ...toDifference(edit),
    effects: [...topicEffects, ...describeEdit(edit, describeChange)],
  }))
  const reason = findUndoProblem(edits)
  const previous = differences[0] === undefined ? value : differences[0].before
  return {
    title: `Change the configuration of the group ${group}`,
    differences,
    undo:
      reason === undefined
        ? {
            kind: 'possible',
            change: { kind: 'groups.changeSetting', group, name, value: previous },
            caveat: 'Undo restores the setting, but does not redeliver records that the group has skipped in the meantime.',
          }
        : { kind: 'impossible', reason },
    blocked: await validateEdits(client, { type: 'group', name: group }, edits, signal),
    precondition: edits.map(it => it.entry),
    async apply() {
      await changeGroupSetting(client, request, signal)
      return []
    },
    readBack: async () => findUnapplied(entries, edits, await readEntries()),
  }
}

function toEntry({ name, value, type, source, synonyms, isSensitive }: ConfigValue): CurrentConfig {
  const rule = groupRules[name]
  const builtIn = rule?.brokerProperty === undefined ? rule?.fallback : undefined
  const inherited = synonyms.find(it => it.source !== 'group')?.value ?? builtIn ?? null
  return {
    name,
    value,
    type,
    inherited,
    sensitive: isSensitive,
    source: source === 'group' || source === 'unknown' ? source : 'default',
  }
}

function describeChange(name: string, before: string, after: string): Effect[] | undefined {
  const isLower = Number(after) < Number(before)
  const text = formatConfigAmount(name, after)
  const choose = (isRisky: boolean, risk: string, otherwise: string) => [
    isRisky ? knownEffect('warning', risk) : knownEffect('harmless', otherwise),
  ]
  switch (name.replace(/^(share|consumer|streams)\./, '')) {
    case 'delivery.count.limit':
      return choose(
        isLower,
        `A record would be archived after only ${text} failed deliveries.`,
        `A record would be delivered up to ${text} times.`,
      )
    case 'record.lock.duration.ms':
      return choose(
        isLower,
        `A record that takes longer than ${text} to process would be delivered again.`,
        `An unacknowledged record would stay locked for ${text}.`,
      )
    case 'partition.max.record.locks':
      return choose(
        isLower,
        'Fewer records could be in flight, which can slow down the group.',
        'More records could be in flight.',
      )
    case 'session.timeout.ms':
      return choose(
        isLower,
        `A member would be removed after only ${text} without a heartbeat.`,
        `A failed member would be noticed after ${text}.`,
      )
    case 'heartbeat.interval.ms':
      return choose(
        !isLower,
        'Members would have fewer heartbeats in which to renew their session.',
        'Members would send heartbeats more often.',
      )
    case 'auto.offset.reset':
      return [knownEffect('harmless', 'This affects only partitions in which the group has no start offset yet.')]
    case 'isolation.level':
      return [
        knownEffect(
          'warning',
          after === 'read_committed'
            ? 'The group would wait for open transactions, and skip aborted records.'
            : 'The group would also get records of open and aborted transactions.',
        ),
      ]
    case 'renew.acknowledge.enable':
      return choose(after !== 'true', 'Members that renew a lock would get an error.', 'Members could renew their locks.')
    case deadLetterTopicConfig:
      return choose(
        before !== '',
        `Dead-letter records would no longer go to ${before}.`,
        `The dead-letter topic would be ${after}.`,
      )
    case 'errors.deadletterqueue.copy.record.enable':
      return choose(
        after !== 'true',
        'New dead-letter records would lack the key and value.',
        'New dead-letter records would include the key and value.',
      )
    default:
      return undefined
  }
}

/** Brokers accept any name, and fail only when they write a dead-letter record. */
async function checkDeadLetterTopic(client: KafkaClient, topic: string, signal: AbortSignal): Promise<Effect[]> {
  const required = 'errors.deadletterqueue.group.enable'
  const results = await describeConfigs(client, [{ type: 'topic', name: topic }], { signal, names: [required] })
  return results.flatMap(({ error, configs }) => {
    if (error === 'UNKNOWN_TOPIC_OR_PARTITION')
      return [knownEffect('warning', `${topic} does not exist. Unless the brokers create it, dead-letter records would be lost.`)]
    if (error !== 'NONE') return [unknownEffect(`${topic} could not be checked: ${plainReason(error)}.`)]
    if (!configs.some(it => it.name === required && it.value === 'true'))
      return [knownEffect('warning', `${topic} needs ${required}=true, or dead-letter records would be lost.`)]
    return topic.startsWith('dlq.')
      ? []
      : [knownEffect('warning', 'By default, brokers write dead-letter records only to topics that start with “dlq.”.')]
  })
}
