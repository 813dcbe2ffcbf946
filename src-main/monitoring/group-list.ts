// Builds the list of consumer groups, with one row per group. `listGroupSummaries` returns all rows once. `watchGroups` streams them
// to a subscriber, and after the first time sends only the rows that have changed.
// A small cluster is sampled completely in each poll. In a large one (`budget.isLimited`), the groups are sampled a few at a time.
// A row combines two sources:
// - The *sampler* polls offsets and members. `sampler.now` holds its latest sample of the cluster.
// - A *diagnosis* lists problems ("findings"). `findings.latest` holds that of the whole cluster, and `findings.lastOfGroup` returns
//   that of one group. A group is "checked" once it has been diagnosed.
import { summarizeGroup } from '../admin/groups/group-views.ts'
import { oncePer } from '../base/once.ts'
import { createTimeSlicer } from '../base/scheduling/time-slicer.ts'
import { readChanges } from '../base/scheduling/watch.ts'
import { findWorstByGroup } from '../shared/group-findings.ts'
import { plural } from '../shared/text/numbers.ts'
import type { GroupDiagnosis } from '../contract/views/findings.ts'
import type { GroupChange, GroupFinding, GroupList, GroupListPart, ListedGroup } from '../contract/views/groups.ts'
import type { ClusterSample, ListedSampledGroup } from '../sampling/cluster-sample.ts'
import type { ConnectionMonitor } from '../sampling/connection-monitor.ts'
import type { ConnectionFindings } from './diagnosis/collectors/connection-findings.ts'
import { toListedTrend } from './diagnosis/groups/lag-trend.ts'

/** Small enough for the UI to process quickly. */
const groupsPerPart = 500
/** A banner names at most this many of the groups that could not be read. */
const namedErrorsMax = 5
/** How long `listGroupSummaries` waits for the sampler to read every group once. */
const firstSamplesWaitMs = 5_000

interface Sources {
  readonly monitor: Pick<ConnectionMonitor, 'client' | 'sampler'>
  readonly findings: Pick<ConnectionFindings, 'latest' | 'lastOfGroup' | 'isChecked'>
}

/** Lists all groups at once. In a large cluster, those that have not been read after a few seconds have an unknown lag. */
export async function listGroupSummaries(sources: Sources): Promise<GroupList> {
  const { client, sampler } = sources.monitor
  await sampler.untilRead(firstSamplesWaitMs)
  const sample = sampler.now.value
  const pauseIfDue = createTimeSlicer(client.env)
  const groups: ListedGroup[] = []
  for (const group of sample.groups) {
    groups.push(toListedGroup(sources, group, sources.findings.isChecked(group)))
    if (groups.length % groupsPerPart === 0) await pauseIfDue()
  }
  const unreadCount = groups.filter(it => it.asOfMs === null).length
  const missing = [
    ...describeMissingData(sample),
    ...(unreadCount === 0 ? [] : [`${plural(unreadCount, 'group')} (not read yet)`]),
  ]
  return { asOfMs: sample.asOfMs, groups, lag: sample.lag, missing }
}

/** Yields all groups as soon as they are listed, and then the changes after each poll and each diagnosis. Starts no diagnosis. */
export async function* watchGroups(sources: Sources, signal: AbortSignal): AsyncGenerator<GroupListPart, void> {
  const { client, sampler } = sources.monitor
  const subscriberRows = new SubscriberRows(sources)
  const updates = readChanges([sampler.now, sources.findings.latest], AbortSignal.any([signal, sampler.stopped]))
  for await (const _update of updates) {
    const sample = sampler.now.value
    const { asOfMs, lag, groups } = sample
    const isBeforeFirstPoll = asOfMs === 0 && sample.failure === null && groups.length === 0
    if (isBeforeFirstPoll) continue
    const commonFields = { asOfMs, lag, missing: describeMissingData(sample, namedErrorsMax) }
    const pauseIfDue = createTimeSlicer(client.env)
    const removed = subscriberRows.replaceGroups(groups)
    // The changes of one poll are sent in parts. Only the last part has `isWhole` set, and lists the removed groups.
    let changed: GroupChange[] = []
    for (const change of subscriberRows.takeChanged()) {
      changed.push(change)
      if (changed.length < groupsPerPart) continue
      yield { ...commonFields, changed, removed: [], isWhole: false }
      changed = []
      await pauseIfDue()
    }
    yield { ...commonFields, changed, removed, isWhole: true }
  }
}

function toListedGroup({ monitor: { sampler }, findings }: Sources, group: ListedSampledGroup, isChecked: boolean): ListedGroup {
  // The tracker has the group's latest sample and its lag history.
  const tracker = sampler.group(group.group)
  const summary = summarizeGroup(group, tracker, sampler.memberCount(group.group))
  const trend = toListedTrend(summary, findings.lastOfGroup(group.group), tracker)
  return Object.assign(summary, trend, { asOfMs: tracker?.now.asOfMs ?? null, isChecked })
}

/** Describes what the sample lacks: the failure of the poll, and the groups that could not be read. */
function describeMissingData({ failure, groupsFailure, groups }: ClusterSample, namedMax = Number.POSITIVE_INFINITY): string[] {
  const message = (failure ?? groupsFailure)?.message
  const failedGroups = groups.filter(it => it.error !== null)
  return [
    ...(message === undefined ? [] : [message]),
    ...failedGroups.slice(0, namedMax).map(it => `${it.group} (${it.error})`),
    ...(failedGroups.length > namedMax ? [plural(failedGroups.length - namedMax, 'more group')] : []),
  ]
}

/** Returns the most severe finding of each group. It is computed once for each diagnosis of the cluster. */
const getWorstByGroup = oncePer(findWorstByGroup)

/** What a row was built from. Comparing it is much cheaper than building the row. */
interface RowInputs {
  /** Increases with every change of the group, its lag or its members. */
  readonly revision: number
  readonly diagnosis: GroupDiagnosis | undefined
  /** The group's most severe finding in the diagnosis of the cluster. */
  readonly finding: GroupFinding | null
  /** False until the group has been diagnosed. */
  readonly isChecked: boolean
}

/** What the subscriber has received of one group. The mutable fields are undefined until its row is first sent. */
interface SentRow {
  readonly group: ListedSampledGroup
  inputs: RowInputs | undefined
  topics: readonly string[] | undefined
  /**
   * In a small cluster, each poll samples every group again, and most rows come out the same. This is the row as JSON, to detect that.
   * Undefined in a large cluster.
   */
  json: string | undefined
}

/** Remembers what one subscriber has received. */
class SubscriberRows {
  readonly #sources: Sources
  #groups: readonly ListedSampledGroup[] = []
  #sentRows: readonly SentRow[] = []
  /** The diagnosis at the time of the last update. */
  #clusterDiagnosis: Sources['findings']['latest']['value']

  constructor(sources: Sources) {
    this.#sources = sources
  }

  /** Adopts the current list of groups, and returns the names of those that are gone. */
  replaceGroups(groups: readonly ListedSampledGroup[]): string[] {
    if (groups === this.#groups) return []
    const previousRows = new Map(this.#sentRows.map(it => [it.group.group, it]))
    this.#groups = groups
    this.#sentRows = groups.map(group => {
      const sentRow = previousRows.get(group.group)
      previousRows.delete(group.group)
      // If the sampler has a new object for this group name, what was sent is forgotten, and the row is sent in full again.
      return sentRow?.group === group ? sentRow : { group, inputs: undefined, topics: undefined, json: undefined }
    })
    // The rows of all current groups were deleted from the map above.
    return [...previousRows.keys()]
  }

  /** Yields the rows that have changed, and marks them as sent. */
  *takeChanged(): Generator<GroupChange, void> {
    for (const sentRow of this.#listOutdated()) {
      const change = this.#takeChange(sentRow)
      if (change !== undefined) yield change
    }
  }

  /** Returns the rows whose inputs have changed since they were sent, and remembers the current diagnosis for the next call. */
  #listOutdated(): SentRow[] {
    const isDiagnosisNew = this.#sources.findings.latest.value !== this.#clusterDiagnosis
    this.#clusterDiagnosis = this.#sources.findings.latest.value
    return this.#sentRows.filter(({ group, inputs }) => {
      const isNewOrChanged = inputs === undefined || inputs.revision !== group.revision
      if (isNewOrChanged) return true
      return isDiagnosisNew && !haveSameDiagnosis(inputs, this.#readInputs(group))
    })
  }

  #readInputs(group: ListedSampledGroup): RowInputs {
    const { findings } = this.#sources
    const clusterDiagnosis = findings.latest.value
    return {
      revision: group.revision,
      diagnosis: findings.lastOfGroup(group.group),
      finding: (clusterDiagnosis && getWorstByGroup(clusterDiagnosis).get(group.group)) ?? null,
      isChecked: isShownAsChecked(this.#sources, group),
    }
  }

  /**
   * Rebuilds a row and stores it in `sentRow`. Returns undefined if the row is unchanged. The list of topics may be long, so it is only
   * included if it has changed.
   */
  #takeChange(sentRow: SentRow): GroupChange | undefined {
    const inputs = this.#readInputs(sentRow.group)
    const row = Object.assign(toListedGroup(this.#sources, sentRow.group, inputs.isChecked), { finding: inputs.finding })
    const { isLimited } = this.#sources.monitor.sampler.budget
    const json = isLimited ? undefined : toComparableJson(row)
    const hasSameTopics = row.topics === sentRow.topics
    const isUnchanged = hasSameTopics && json !== undefined && json === sentRow.json
    Object.assign(sentRow, { inputs, topics: row.topics, json })
    if (isUnchanged) return undefined
    return hasSameTopics ? omitTopics(row) : row
  }
}

const omitTopics = ({ topics: _topics, ...otherFields }: GroupChange): GroupChange => otherFields

/** Leaves out the topics, which are compared separately, and the time of the sample, which alone is no reason to send the row again. */
function toComparableJson({ topics: _topics, asOfMs, ...otherFields }: ListedGroup): string {
  return JSON.stringify({ ...otherFields, isSampled: asOfMs !== null })
}

function isShownAsChecked({ monitor, findings }: Sources, group: ListedSampledGroup): boolean {
  const clusterDiagnosis = findings.latest.value
  if (clusterDiagnosis === undefined) return false
  const hasBacklog = clusterDiagnosis.uncheckedGroups !== undefined
  // In a small cluster without a backlog, a group is diagnosed within a second of being sampled. It is shown as checked from its first
  // sample on, because the row would otherwise flicker.
  const isDiagnosedPromptly = !monitor.sampler.budget.isLimited && !hasBacklog
  return isDiagnosedPromptly ? hasBeenSampled(monitor, group) : findings.isChecked(group)
}

const hasBeenSampled = ({ sampler }: Sources['monitor'], { group }: ListedSampledGroup): boolean =>
  (sampler.group(group)?.now.asOfMs ?? null) !== null

const haveSameDiagnosis = (a: RowInputs, b: RowInputs): boolean =>
  a.diagnosis === b.diagnosis &&
  a.isChecked === b.isChecked &&
  a.finding?.level === b.finding?.level &&
  a.finding?.sentence === b.finding?.sentence &&
  a.finding?.evidence === b.finding?.evidence &&
  a.finding?.hasBadge === b.finding?.hasBadge
