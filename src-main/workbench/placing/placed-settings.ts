import { topicConfigProblem } from '../../../broker-core/kafka/model/topic-config-checks.ts'

type Settings = Readonly<Record<string, string>>

const keptForEver = { 'retention.ms': '-1', 'retention.bytes': '-1' }
const neverCompacted = { 'min.compaction.lag.ms': '9223372036854775807' }

/**
 * While its records arrive, a topic refuses producers: their records would take the offsets of the slice, and would be lost if
 * the placing fails.
 */
export const whilePlacing: Settings = { ...keptForEver, 'cleanup.policy': 'delete', 'max.message.bytes': '0' }

/** They are about the source's brokers, or would remove records. */
const leftBehind = /^(min\.insync\.replicas|max\.compaction\.lag\.ms|(local\.)?retention\..*|remote\..*|.*\.throttled\.replicas)$/

/** The settings of a placed topic, and the names of those that the brokers would refuse. */
export function placedSettings(source: Settings): { readonly settings: Settings; readonly refused: readonly string[] } {
  const wanted = Object.entries(source).filter(([name]) => !leftBehind.test(name))
  const isValid = ([name, value]: readonly [string, string]) => topicConfigProblem(name, value) === undefined
  const settings = { 'cleanup.policy': 'delete', ...Object.fromEntries(wanted.filter(isValid)), ...keptForEver }
  return {
    settings: settings['cleanup.policy'].includes('compact') ? { ...settings, ...neverCompacted } : settings,
    refused: wanted.filter(it => !isValid(it)).map(([name]) => name),
  }
}
