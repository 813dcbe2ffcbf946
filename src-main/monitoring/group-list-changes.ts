// Finds the rows of the group list that have changed since they were last sent to one subscriber, such as a window of the UI.
// A cluster may have many thousands of groups, so there are two comparisons:
// 1. A row is only rebuilt if its inputs have changed: the group's latest sample, or the problems ("findings") in its diagnosis.
// 2. In a small cluster, each poll samples every group again, and most rows come out the same. So the rebuilt row is compared too.
import { oncePer } from '../base/once.ts'
import { findWorstByGroup } from '../shared/group-findings.ts'
import type { GroupDiagnosis } from '../contract/views/findings.ts'
import type { GroupChange, GroupFinding, DiagnosedGroupSummary } from '../contract/views/groups.ts'
import type { ListedSampledGroup } from '../sampling/cluster-sample.ts'
import { type GroupListSources, isShownAsChecked, toListedGroup } from './group-list-row.ts'

/** Returns the most severe finding of each group. It is computed once for each diagnosis of the cluster. */
const getWorstByGroup = oncePer(findWorstByGroup)

/** What a row was built from. Comparing it is much cheaper than building the row. */
interface RowInputs {
  /** Increases with every change of the group, its lag or its members. */
  readonly revision: number
  /** The group's own latest diagnosis. */
  readonly diagnosis: GroupDiagnosis | undefined
  /** The group's most severe finding in the diagnosis of the cluster. */
  readonly finding: GroupFinding | null
  /** False until the group has been diagnosed. */
  readonly isChecked: boolean
}

/** What the subscriber has received of one group. The mutable fields are undefined until the row is first sent. */
interface SentRow {
  readonly group: ListedSampledGroup
  inputs: RowInputs | undefined
  topics: readonly string[] | undefined
  /** The row as JSON, for the second comparison. It stays undefined in a large cluster. */
  json: string | undefined
}

/** Remembers what one subscriber has received. For each update, call `replaceGroups` and then `takeChanged`. */
export class SubscriberRows {
  readonly #sources: GroupListSources
  #groups: readonly ListedSampledGroup[] = []
  #sentRows: readonly SentRow[] = []
  /** The diagnosis of the whole cluster at the time of the last update. */
  #clusterDiagnosis: GroupListSources['findings']['latest']['value']

  constructor(sources: GroupListSources) {
    this.#sources = sources
  }

  /** Adopts the current list of groups, and returns the names of those that are gone. */
  replaceGroups(groups: readonly ListedSampledGroup[]): string[] {
    if (groups === this.#groups) return []
    const previousRows = new Map(this.#sentRows.map(it => [it.group.group, it]))
    this.#groups = groups
    this.#sentRows = groups.map(group => {
      const sentRow = previousRows.get(group.group)
      // If the sampler has a new object for this group name, what was sent is forgotten, and the row is sent in full again.
      return sentRow?.group === group ? sentRow : { group, inputs: undefined, topics: undefined, json: undefined }
    })
    // The names that remain are those of the groups that are gone.
    for (const { group: name } of groups) previousRows.delete(name)
    return [...previousRows.keys()]
  }

  /** Yields the rows that have changed, and marks them as sent. */
  *takeChanged(): Generator<GroupChange, void> {
    const clusterDiagnosis = this.#sources.findings.latest.value
    const isDiagnosisNew = clusterDiagnosis !== this.#clusterDiagnosis
    this.#clusterDiagnosis = clusterDiagnosis
    const outdatedRows = this.#sentRows.filter(it => this.#isOutdated(it, isDiagnosisNew))
    for (const sentRow of outdatedRows) {
      const change = this.#takeChange(sentRow)
      if (change !== undefined) yield change
    }
  }

  #isOutdated({ group, inputs }: SentRow, isDiagnosisNew: boolean): boolean {
    const isNewOrChanged = inputs === undefined || inputs.revision !== group.revision
    if (isNewOrChanged) return true
    return isDiagnosisNew && !haveSameDiagnosis(inputs, this.#readInputs(group))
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
    const isLargeCluster = this.#sources.monitor.sampler.budget.isLimited
    const json = isLargeCluster ? undefined : toComparableJson(row)
    const hasSameTopics = row.topics === sentRow.topics
    const isUnchanged = !isLargeCluster && hasSameTopics && json === sentRow.json
    Object.assign(sentRow, { inputs, topics: row.topics, json })
    if (isUnchanged) return undefined
    return hasSameTopics ? omitTopics(row) : row
  }
}

const omitTopics = ({ topics: _topics, ...otherFields }: GroupChange): GroupChange => otherFields

/** Leaves out the topics, which are compared separately, and the time of the sample, which alone is no reason to send the row again. */
function toComparableJson({ topics: _topics, asOfMs, ...otherFields }: DiagnosedGroupSummary): string {
  return JSON.stringify({ ...otherFields, isSampled: asOfMs !== null })
}

const haveSameDiagnosis = (a: RowInputs, b: RowInputs): boolean =>
  a.diagnosis === b.diagnosis &&
  a.isChecked === b.isChecked &&
  a.finding?.level === b.finding?.level &&
  a.finding?.sentence === b.finding?.sentence &&
  a.finding?.evidence === b.finding?.evidence &&
  a.finding?.hasBadge === b.finding?.hasBadge
