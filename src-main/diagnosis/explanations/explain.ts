// Applies the rules to some groups and topics.
import type { Explanation, Explanations } from '../../contract/views/explanations.ts'
import { formatList } from '../../shared/text/lists.ts'
import { plural } from '../../shared/text/numbers.ts'
import { identifyLibrary } from '../libraries.ts'
import type { LibrarySettings } from '../library-settings.ts'
import { distinct, stripBidiControls } from '../wording.ts'
import { listObservations } from './observations.ts'
import type { ExplanationRule, RuleStatement } from './rule.ts'
import type { ExplainedSubjects, ExplanationRequest, NamedClient } from './subjects.ts'
import { whyLate } from './why-late.ts'
import { whyNothing } from './why-nothing.ts'
import { whyOutOfOrder } from './why-out-of-order.ts'
import { whyStillHere } from './why-still-here.ts'
import { whyTwice } from './why-twice.ts'

/** For each question, the most specific rules come first. */
export const explanationRules = [...whyNothing, ...whyTwice, ...whyLate, ...whyOutOfOrder, ...whyStillHere]

const perRuleMax = 5
const namedClientsMax = 10

const inPython = (name: string): LibrarySettings => ({ 'kafka-python': name, aiokafka: name })

const spellings: Readonly<Record<string, LibrarySettings>> = {
  'auto.offset.reset': {
    ...inPython('auto_offset_reset'),
    kafkajs: 'fromBeginning',
    'kafka-go': 'StartOffset',
    sarama: 'Consumer.Offsets.Initial',
    'franz-go': 'ConsumeResetOffset',
  },
  'commitSync()': { ...inPython('commit()'), librdkafka: 'commit()', kafkajs: 'commitOffsets()', 'kafka-go': 'CommitMessages()' },
  'enable.auto.commit': {
    ...inPython('enable_auto_commit'),
    kafkajs: 'autoCommit',
    'kafka-go': 'CommitMessages()',
    sarama: 'MarkMessage()',
  },
  'enable.idempotence': { ...inPython('enable_idempotence'), kafkajs: 'idempotent', sarama: 'Producer.Idempotent' },
  'fetch.min.bytes': {
    ...inPython('fetch_min_bytes'),
    kafkajs: 'minBytes',
    'kafka-go': 'MinBytes',
    sarama: 'Consumer.Fetch.Min',
    'franz-go': 'FetchMinBytes',
  },
  'group.id': { ...inPython('group_id'), kafkajs: 'groupId', 'kafka-go': 'GroupID', 'franz-go': 'ConsumerGroup' },
  'isolation.level': { ...inPython('isolation_level'), kafkajs: 'readUncommitted', 'kafka-go': 'IsolationLevel' },
  'linger.ms': {
    ...inPython('linger_ms'),
    'kafka-go': 'BatchTimeout',
    sarama: 'Producer.Flush.Frequency',
    'franz-go': 'ProducerLinger',
  },
  'metadata.max.age.ms': {
    ...inPython('metadata_max_age_ms'),
    librdkafka: 'topic.metadata.refresh.interval.ms',
    kafkajs: 'metadataMaxAge',
    'kafka-go': 'WatchPartitionChanges',
  },
  'session.timeout.ms': { ...inPython('session_timeout_ms'), kafkajs: 'sessionTimeout', 'kafka-go': 'SessionTimeout' },
}

function spellSetting(setting: string, clients: readonly NamedClient[]): string {
  const [library, ...others] = new Set(clients.map(it => identifyLibrary(it.identity)?.library))
  return library === undefined || others.length > 0 ? setting : (spellings[setting]?.[library] ?? setting)
}

export function explainSubjects(request: ExplanationRequest, subjects: ExplainedSubjects): Explanations {
  const isWholeCluster = request.group === undefined && request.topic === undefined
  const explanations: Explanation[] = []
  let omittedCount = 0
  for (const rule of explanationRules) {
    const statements = applyRule(rule, subjects, request).filter(it => it.isNotable || !isWholeCluster)
    const unique = [...new Map(statements.map(it => [it.sentence, it])).values()].sort(compareNotability)
    omittedCount += Math.max(0, unique.length - perRuleMax)
    const questions = isWholeCluster ? rule.questions.slice(0, 1) : rule.questions
    for (const statement of unique.slice(0, perRuleMax))
      explanations.push(
        ...questions.map((question, index) => ({ ...statement, question, isNotable: statement.isNotable && index === 0 })),
      )
  }
  const ambiguous = subjects.topics.flatMap(({ consumers }) =>
    consumers.filter(it => it.group !== request.group && it.groupNames.some(group => group === request.group)),
  )
  const missing = []
  if (ambiguous.length > 0)
    missing.push(
      `Other groups also use the client id ${formatList(distinct(ambiguous.map(it => it.name)))}, so its fetches are explained only for the topic.`,
    )
  if (omittedCount > 0) missing.push(`This list leaves out ${plural(omittedCount, 'similar explanation')}.`)
  explanations.sort(compareNotability)
  // A healthy application has observations too, so they are only for someone who asks about it.
  return { explanations, missing, ...(!isWholeCluster && { observations: listObservations(request, subjects, explanations) }) }
}

const compareNotability = (one: { isNotable: boolean }, other: { isNotable: boolean }): number =>
  Number(other.isNotable) - Number(one.isNotable)

function applyRule(rule: ExplanationRule, { cluster, groups, topics }: ExplainedSubjects, request: ExplanationRequest) {
  const results: Omit<Explanation, 'question'>[] = []
  function add(
    statement: RuleStatement | undefined,
    about: Pick<Explanation, 'groups' | 'topics'>,
    subjectClients: readonly NamedClient[] = [],
  ) {
    if (statement === undefined) return
    const { sentence, setting = rule.setting, isNotable = false, clients = subjectClients } = statement
    results.push({
      id: rule.id,
      sentence: stripBidiControls(sentence),
      setting: spellSetting(setting, clients),
      lab: rule.lab,
      isNotable,
      clients: distinct(clients.map(it => it.identity.clientId)).slice(0, namedClientsMax),
      ...about,
    })
  }
  for (const group of groups) {
    const groupTopics = topics.filter(it => group.topicNames.includes(it.name))
    add(rule.ofGroup?.(group, cluster), { groups: [group.name], topics: groupTopics.map(it => it.name) }, group.observedMembers)
    if (group.type === 'share') continue
    for (const topic of groupTopics)
      add(rule.ofGroupInTopic?.(group, topic, cluster), { groups: [group.name], topics: [topic.name] }, group.observedMembers)
  }
  for (const topic of topics) {
    const about = { groups: [], topics: [topic.name] }
    const consumers = topic.consumers.filter(it => request.group === undefined || it.group === request.group)
    for (const consumer of consumers)
      add(rule.ofConsumer?.(consumer, topic, cluster), { ...about, groups: distinct([consumer.group]) }, [consumer])
    for (const producer of topic.producers) add(rule.ofProducer?.(producer, topic, cluster), about, [producer])
    add(rule.ofTopic?.({ ...topic, consumers }, cluster), about)
  }
  return results
}
