// Answers the questions for which no cause was observed, with what the brokers did observe and the usual suspects.
import type { ObservedClient } from '../../../broker-core/traffic/clients.ts'
import { findFindingKind } from '../../contract/finding-catalogue.ts'
import {
  type EverydayQuestion,
  everydayQuestions,
  type Explanation,
  type Observation,
  type ObservationId,
} from '../../contract/views/explanations.ts'
import type { Finding, WaitingGroup } from '../../contract/views/findings.ts'
import { formatList } from '../../shared/text/lists.ts'
import { formatAgo, plural } from '../../shared/text/numbers.ts'
import { modelApplications } from '../application-model.ts'
import { hasDefaultClientId, parseStreamsClientId } from '../client-ids.ts'
import { rowsOfClient, rowsOfGroup } from '../clients/client-context.ts'
import { getActivityIndex } from '../groups/activity-index.ts'
import { indexByPartition } from '../groups/partition-index.ts'
import { minStallThresholdMs } from '../../sampling/progress/stall-rule.ts'
import { clientName, isStreamsMember, isTool } from '../libraries.ts'
import {
  type ClientEvidence,
  examineDeparture,
  examineStall,
  findSuspectLibrary,
  selectSuspects,
} from '../suspects/select-suspects.ts'
import { distinct, formatSeconds, joinSentences, stripBidiControls } from '../wording.ts'
import { type ExplainedGroup, type ExplainedSubjects, type ExplanationRequest, listStableMembers } from './subjects.ts'

interface ObservationKind {
  readonly questions: readonly EverydayQuestion[]
  /** The explanations that name its cause. */
  readonly explainedBy?: readonly string[]
}

const kinds: Readonly<Record<ObservationId, ObservationKind>> = {
  'no-producer': { questions: ['nothing'] },
  'producers-unknown': { questions: ['nothing'] },
  'sent-nothing': { questions: ['nothing'] },
  'sent-some': { questions: ['nothing'] },
  'never-joined': { questions: ['nothing'] },
  'empty-subscription': { questions: ['nothing'] },
  'not-fetching': { questions: ['nothing', 'late'], explainedBy: ['quota'] },
  'not-committing': { questions: ['nothing', 'late'], explainedBy: ['open-transaction'] },
  'stayed-away': { questions: ['nothing', 'late'], explainedBy: ['left-before-assignment'] },
  'no-output': { questions: ['nothing', 'late'] },
  consuming: { questions: ['nothing', 'late'] },
  'no-delay': { questions: ['late'], explainedBy: ['fetch-min-bytes', 'producer-linger', 'open-transaction'] },
}

interface Statement {
  readonly id: ObservationId
  readonly sentence: string
  readonly client?: ObservedClient | undefined
  /** By default, only the client's library is known. */
  readonly evidence?: ClientEvidence
  /** True if a consumer has stopped, which no unrelated explanation accounts for. */
  readonly isTrouble?: boolean
}

type SubjectStatement = Statement & Pick<Observation, 'groups' | 'topics'>

const perQuestionMax = 3
const producerStartupApis = /^(ApiVersions|Metadata|InitProducerId|Sasl.*|.*Telemetry.*)$/

export function listObservations(
  request: ExplanationRequest,
  subjects: ExplainedSubjects,
  explanations: readonly Explanation[],
): Observation[] {
  if (subjects.waiting !== undefined) return [observeWait(subjects.waiting)]
  const observations: Observation[] = []
  for (const statement of listStatements(request, subjects)) {
    const { id, sentence, client, groups, topics, evidence = { library: findSuspectLibrary(client), facts: [] } } = statement
    const { library, suspects } = selectSuspects(id, evidence)
    const hasCause = (question: EverydayQuestion) =>
      subjects.findings.some(it => isCause(it, statement, question, request)) ||
      explanations.some(it => isExplanation(it, statement, question, request))
    const hasRoom = (question: EverydayQuestion) =>
      observations.filter(it => it.questions.includes(question)).length < perQuestionMax
    const questions = kinds[id].questions.filter(it => hasRoom(it) && !hasCause(it))
    const isRepeat = observations.some(it => it.sentence === sentence)
    if ((suspects.length === 0 && id !== 'consuming') || questions.length === 0 || isRepeat) continue
    const clients = distinct([client?.clientId])
    observations.push({ id, questions, sentence: stripBidiControls(sentence), library, suspects, clients, groups, topics })
  }
  const rank = ({ questions }: Observation) => everydayQuestions.findIndex(it => questions.includes(it))
  return observations.sort((one, other) => rank(one) - rank(other))
}

/** The group is healthy, so it has no suspects. */
const observeWait = ({ group, topic, verdict }: WaitingGroup): Observation => ({
  id: 'consuming',
  questions: kinds.consuming.questions,
  sentence: joinSentences(verdict.main, verdict.rest),
  library: null,
  suspects: [],
  clients: [],
  groups: [group],
  topics: [topic],
})

function listStatements(request: ExplanationRequest, subjects: ExplainedSubjects): SubjectStatement[] {
  if (request.group !== undefined && subjects.groups.length === 0)
    return [
      {
        id: 'never-joined',
        sentence: `No consumer is known to have joined ${request.group}.`,
        groups: [request.group],
        topics: [],
      },
    ]
  const ofGroups = subjects.groups.flatMap(group =>
    observeGroup(group, subjects).map(it => ({ ...it, groups: [group.name], topics: group.topicNames })),
  )
  const troubles = ofGroups.filter(it => it.isTrouble)
  const others = ofGroups.filter(it => !it.isTrouble)
  const observeTopic = (topic: string) => observeProducers(topic, subjects).map(it => ({ ...it, groups: [], topics: [topic] }))
  if (request.topic !== undefined) return [...observeTopic(request.topic), ...troubles, ...others]
  // If the group is consuming, or has itself stopped, its producers are not to blame.
  return ofGroups.length > 0 || subjects.groups.some(it => hasAlarm(it.name, subjects.findings))
    ? ofGroups
    : subjects.topics.flatMap(it => observeTopic(it.name))
}

const listOpenFindings = (group: string, findings: readonly Finding[]): Finding[] =>
  findings.filter(it => it.closed === undefined && it.groups.includes(group))

const hasAlarm = (group: string, findings: readonly Finding[]): boolean =>
  listOpenFindings(group, findings).some(it => it.level !== 'hint' && findFindingKind(it.id)?.role !== 'advice')

/** One group's cause says nothing about another group, or about the producers of a topic. */
function concerns(
  cause: Pick<Observation, 'groups' | 'topics' | 'clients'>,
  statement: SubjectStatement,
  request: ExplanationRequest,
): boolean {
  if (cause.groups.length > 0) return cause.groups.some(it => it === request.group || statement.groups.includes(it))
  const isSameClient = cause.clients.some(it => it === statement.client?.clientId)
  if (cause.topics.length === 0) return isSameClient || cause.clients.length === 0 || statement.client === undefined
  const isOtherClient = cause.clients.length > 0 && !isSameClient
  return cause.topics.some(it => statement.topics.includes(it)) && !(statement.isTrouble && isOtherClient)
}

function isCause(
  finding: Finding,
  statement: SubjectStatement,
  question: EverydayQuestion,
  request: ExplanationRequest,
): boolean {
  const kind = findFindingKind(finding.id)
  if (kind === undefined || finding.level === 'hint' || kind.role === 'symptom' || kind.role === 'advice') return false
  // A closed finding still explains a client that has done nothing since.
  const lastActiveMs = statement.id === 'no-producer' ? 0 : (statement.client?.lastMs ?? Infinity)
  if (finding.closed !== undefined && finding.closed.atMs < lastActiveMs) return false
  const explainsTrouble = statement.isTrouble === true && kind.role !== 'other' && finding.groups.length > 0
  return (explainsTrouble || kind.answers.includes(question)) && concerns(finding, statement, request)
}

function isExplanation(
  explanation: Explanation,
  statement: SubjectStatement,
  question: EverydayQuestion,
  request: ExplanationRequest,
): boolean {
  const isAnswer = explanation.isNotable && explanation.question === question && !statement.isTrouble
  const namesCause = kinds[statement.id].explainedBy?.includes(explanation.id) === true
  return (isAnswer || namesCause) && concerns(explanation, statement, request)
}

function observeProducers(topic: string, { cluster: { clients, nowMs }, topics }: ExplainedSubjects): Statement[] {
  const [latest] = topics.find(it => it.name === topic)?.producers ?? []
  const statements: Statement[] = []
  // The topics of a Metadata request are not kept, so any client that has done nothing else may have been meant to produce here.
  const [silent] = (clients?.activity.clients ?? [])
    .filter(it => mayBeSilentProducer(it) && it.counts.opened.lastMs >= (latest?.lastMs ?? 0))
    .sort((one, other) => other.counts.opened.lastMs - one.counts.opened.lastMs)
  if (silent !== undefined && !latest?.identity.connections)
    statements.push(
      describeProducer(
        'sent-nothing',
        silent,
        `${clientName(silent)}, which may be unrelated to ${topic}, has sent no record to any topic`,
      ),
    )
  if (latest !== undefined) {
    const sent = `${latest.name} sent ${plural(latest.counts.records.total, 'record')} to ${topic}, the last one ${formatSeconds(nowMs - latest.lastMs)} ago`
    statements.push(describeProducer('sent-some', latest.identity, sent))
  }
  if (statements.length > 0) return statements
  if (!clients?.seesAllClients || clients.activity.forgotten > 0)
    return [{ id: 'producers-unknown', sentence: `The producers of ${topic} were not observed.` }]
  const missed = clients.activity.clients.length === 0 ? 'connected' : `produced to ${topic}`
  return [{ id: 'no-producer', sentence: `No application has ${missed} since the cluster was started or reset.` }]
}

const mayBeSilentProducer = (client: ObservedClient): boolean =>
  client.apis.every(it => producerStartupApis.test(it.api)) &&
  (parseStreamsClientId(client.clientId)?.role ?? 'producer') === 'producer' &&
  !/^(adminclient|consumer)-/.test(client.clientId) &&
  !isTool(client)

function describeProducer(id: ObservationId, client: ObservedClient, sent: string): Statement {
  const library = findSuspectLibrary(client)
  if (client.connections === 0) return { id, client, sentence: `${sent}, and has disconnected.` }
  // The open connections may belong to another process with the same id.
  const mayHaveExited =
    client.counts.closedByClient.total > 0 && (hasDefaultClientId(client.clientId) || client.apis.some(it => it.api === 'Fetch'))
  if (mayHaveExited) return { id, client, sentence: `${sent}.` }
  return { id, client, sentence: `${sent}, and is still connected.`, evidence: { library, facts: ['connected'] } }
}

function observeGroup(group: ExplainedGroup, subjects: ExplainedSubjects): Statement[] {
  if (group.type === 'share' || group.committed === undefined) return []
  const trouble =
    observeEmptySubscription(group) ??
    observeStall(group, subjects) ??
    observeDeparture(group, subjects) ??
    observeNoOutput(group, subjects)
  return trouble === undefined ? observeDeliveries(group, subjects) : [{ ...trouble, isTrouble: true }]
}

function observeEmptySubscription({ name, type, observedMembers }: ExplainedGroup): Statement | undefined {
  const member = observedMembers.at(-1)
  if (member?.topics?.length !== 0 || member.assigned?.length || type === 'streams') return undefined
  return { id: 'empty-subscription', client: member.identity, sentence: `${member.name} joined ${name} without any topic.` }
}

function observeStall(group: ExplainedGroup, { cluster: { clients }, findings }: ExplainedSubjects): Statement | undefined {
  const { name, committed = [] } = group
  const stall = listOpenFindings(name, findings).find(it => it.id === 'member-stuck')?.about
  if (clients === undefined || group.observedMembers.length === 0) {
    if (stall) return { id: 'not-committing', sentence: `${name} has stopped committing, although records are waiting.` }
    // Offsets alone take minutes to prove a stall, and `doctor` does not wait for that.
    const isSuspected = group.commits === 'overdue' && !clients?.seesAllClients && group.description?.members.length
    return isSuspected
      ? { id: 'not-committing', sentence: `${name} has not committed recently, although records are waiting.` }
      : undefined
  }
  const { activity } = clients
  const idleSinceMs = activity.asOfMs - minStallThresholdMs
  const findCommitted = indexByPartition(committed)
  const findStalled = indexByPartition(stall?.kind === 'group' ? (stall.records ?? []) : [])
  for (const { memberId } of listStableMembers(group)) {
    const owner = getActivityIndex(activity).member(name, memberId)
    if (owner?.client === undefined || owner.member.disconnectedMs !== null) continue
    const { member, client } = owner
    const offsets = rowsOfGroup(activity.offsets, name).filter(it => it.client === member.client)
    const advancedMs = Math.max(0, ...offsets.map(it => it.counts.steps.lastMs))
    const owned = member.assigned?.filter(it => it.sinceMs <= idleSinceMs) ?? []
    const stalled = owned.filter(it => findStalled(it).length > 0)
    if (owned.length === 0 || (advancedMs > idleSinceMs && stalled.length === 0)) continue
    const waiting = owned.filter(it => findCommitted(it)[0]?.isBehind ?? owner.position(it)?.firstDelivery)
    const examined = [stalled, waiting].find(it => it.length > 0) ?? owned
    const evidence = examineStall(activity, owner, examined, minStallThresholdMs)
    const names = formatList(examined.map(it => `${it.topic}-${it.partition}`))
    if (evidence.facts.includes('not-fetching'))
      return {
        id: 'not-fetching',
        client,
        evidence,
        sentence: `${clientName(client)} is still in ${name}, but is not fetching ${names}.`,
      }
    // Once a member has committed, only the finding knows whether its next commit is overdue.
    const awaitsFirstCommit =
      advancedMs < member.firstMs &&
      !isStreamsMember(member) &&
      waiting.some(it => (owner.position(it)?.firstDelivery?.atMs ?? Infinity) <= idleSinceMs)
    if (awaitsFirstCommit || stalled.length > 0)
      return {
        id: 'not-committing',
        client,
        evidence,
        sentence: `${clientName(client)} is still in ${name}, but has not committed the latest records of ${names}.`,
      }
  }
  return undefined
}

/** Finds the last member of an empty group, or one that has dropped out although its process is still connected. */
function observeDeparture(
  group: ExplainedGroup,
  { cluster: { clients, nowMs }, findings }: ExplainedSubjects,
): Statement | undefined {
  const { name, observedMembers, description } = group
  const currentIds = new Set(description?.members.map(it => it.memberId))
  const byRecency = observedMembers.toSorted((one, other) => other.lastMs - one.lastMs)
  const departed = (currentIds.size === 0 ? byRecency.slice(0, 1) : byRecency).find(member => {
    const isSilent = nowMs - member.lastMs >= minStallThresholdMs
    if (currentIds.size === 0) return isSilent
    const isReplaced = (observedMembers.at(-1)?.firstMs ?? 0) >= member.lastMs
    return isSilent && !currentIds.has(member.memberId) && member.disconnectedMs === null && !isReplaced
  })
  if (departed === undefined) {
    const isStopped = listOpenFindings(name, findings).some(it => it.id === 'group-stopped')
    return isStopped ? { id: 'stayed-away', sentence: `${name} has no members, and records are waiting.` } : undefined
  }
  const evidence = examineDeparture(clients?.activity, departed)
  const connection = evidence.facts.includes('connected') ? ', although it is still connected' : ''
  return {
    id: 'stayed-away',
    client: departed.identity,
    evidence,
    sentence: `${departed.name} was last active in ${name} ${formatAgo(departed.lastMs, nowMs)} and has not rejoined${connection}.`,
  }
}

function observeNoOutput(
  { name, observedMembers }: ExplainedGroup,
  { cluster: { clients } }: ExplainedSubjects,
): Statement | undefined {
  const member = observedMembers.findLast(isStreamsMember)
  if (member === undefined || !clients?.seesAllClients || clients.activity.forgotten > 0) return undefined
  const { activity } = clients
  const links = modelApplications(activity).listClients(name)
  const hasInput = links.flatMap(it => rowsOfClient(activity.consumed, it.client)).some(it => it.counts.deliveries.total > 0)
  const isInternal = (topic: string) => topic.startsWith(`${name}-`) && /-(changelog|repartition)$/.test(topic)
  const hasOutput = links.flatMap(it => rowsOfClient(activity.produced, it.client)).some(it => !isInternal(it.topic))
  if (!hasInput || hasOutput) return undefined
  return {
    id: 'no-output',
    client: member.identity,
    sentence: `${name} has fetched records, but has produced none to an output topic.`,
  }
}

function observeDeliveries(
  { name, observedMembers, commits, committed = [] }: ExplainedGroup,
  { cluster, topics, findings }: ExplainedSubjects,
): Statement[] {
  const consumers = topics.flatMap(it => it.consumers).filter(it => it.groupNames.includes(name))
  const client = consumers.find(it => it.counts.deliveries.total > 0)?.identity
  const isObserved = cluster.clients?.seesAllClients === true || observedMembers.length > 0
  if (isObserved ? client === undefined : committed.length === 0) return []
  const findCommitted = indexByPartition(committed)
  const lacksFirstCommit = consumers.some(
    ({ group, topic, positions }) =>
      group === name && positions.some(it => it.firstDelivery && findCommitted({ topic, partition: it.partition }).length === 0),
  )
  const hasCaughtUp = committed.length > 0 && committed.every(it => !it.isBehind) && !lacksFirstCommit
  if (hasCaughtUp)
    return committed.some(it => it.lag === null) ? [] : [{ id: 'consuming', client, sentence: `${name} has no lag.` }]
  if (listOpenFindings(name, findings).some(it => it.id === 'group-behind'))
    return [{ id: 'no-delay', client, sentence: `Records are waiting for ${name}.` }]
  const isHealthy = commits === 'advancing' && !hasAlarm(name, findings)
  return isHealthy ? [{ id: 'consuming', client, sentence: `${name} is consuming and committing records.` }] : []
}
