// Decides which fields hold the same identifiers, so that their pseudonyms must match. Equal values prove such a join unless they could
// be equal by chance, as customer numbers and PINs can.
import type { FieldNode } from './survey/field-node.ts'
import { normalizeName } from './survey/field-rules.ts'
import type { SurveyedFieldStats } from './survey/field-stats.ts'
import { hasIdName, withoutTypeWrapper } from './survey/private-fields.ts'
import type { TopicSurvey } from './survey/survey.ts'

export type FieldPair = readonly [FieldNode, FieldNode]

export const isInKey = ({ path }: FieldNode): boolean => /^key(?:$|[.[])/.test(path)

export const isIdField = (node: FieldNode): boolean => isInKey(node) || node.isEntryKey || hasIdName(node.path)

const isMostlyCommonplace = ({ commonplace, values }: SurveyedFieldStats): boolean => commonplace > values / 2

/** Whether two fields were equal in nearly every record that has both. */
export const areUsuallyEqual = (left: FieldNode, right: FieldNode, equalRecords: number): boolean =>
  equalRecords >= 0.9 * Math.min(left.stats.records, right.stats.records)

/** Finds the fields that repeat each other within a record, such as the key and an id. */
export function findRepeatedFields({ equalCounts }: TopicSurvey): FieldPair[] {
  const pairs: FieldPair[] = []
  for (const [node, counts] of equalCounts)
    for (const [other, equalRecords] of counts)
      if (areUsuallyEqual(node, other, equalRecords) && !mayRepeatByChance(node, other)) pairs.push([node, other])
  return pairs
}

/** Two fields that are always 0 or 1 are often equal without being related. */
function mayRepeatByChance(node: FieldNode, other: FieldNode): boolean {
  if (isIdField(node) && isIdField(other)) return false
  return isMostlyCommonplace(node.stats) && node.stats.distinct.count < 3
}

/** A field that repeats a masked one would give it away, so it is masked too, unless a rule keeps it. */
export function maskRepetitions(pairs: readonly FieldPair[]): void {
  // Each field is paired with the first one that has its value, so two rounds reach all of them.
  for (let round = 0; round < 2; round += 1)
    for (const [left, right] of pairs) {
      maskRepetition(left, right)
      maskRepetition(right, left)
    }
}

function maskRepetition(repeating: FieldNode, original: FieldNode): void {
  if (repeating.isMasked || !original.isMasked) return
  if (repeating.rule === undefined) repeating.isMasked = true
  else repeating.stats.warning = `it repeats ${original.path}`
}

interface ComparedField {
  readonly node: FieldNode
  readonly isId: boolean
  readonly isKey: boolean
  /** The last step of its path, normalized. */
  readonly name: string
}

function describeField(node: FieldNode): ComparedField {
  const lastStep = withoutTypeWrapper(node.path).replace(/^.*\./, '')
  return { node, isId: isIdField(node), isKey: isInKey(node), name: normalizeName(lastStep) }
}

/** Comparing takes quadratic time, so fields beyond this many are joined only by rules. */
const comparedFieldsMax = 2_000

/** Compares the values of all fields, across records and topics. A `doubtful` pair has equal values, but perhaps by coincidence. */
export function findJoinedFields(nodes: readonly FieldNode[]): { joined: FieldPair[]; doubtful: FieldPair[] } {
  const idsFirst = nodes.map(describeField).sort((a, b) => Number(b.isId) - Number(a.isId))
  const fields = idsFirst.slice(0, comparedFieldsMax)
  const joined: FieldPair[] = []
  const doubtful: FieldPair[] = []
  for (const [index, left] of fields.entries())
    for (const right of fields.slice(index + 1)) {
      const relation = findRelation(left, right)
      if (relation === 'joined') joined.push([left.node, right.node])
      if (relation === 'doubtful') doubtful.push([left.node, right.node])
    }
  return { joined, doubtful }
}

/** Unrelated fields often have these names. */
const genericName = /^(?:id|number|no|code|value|\*)$/
/** How many values of two fields are compared. */
const probesMax = { withId: 20_000, withoutId: 256 }

function findRelation(left: ComparedField, right: ComparedField): 'joined' | 'doubtful' | 'unrelated' {
  const leftStats = left.node.stats
  const rightStats = right.node.stats
  const hasId = left.isId || right.isId
  const hasSameName = left.name === right.name && !genericName.test(left.name)
  const mayOverlapByChance = isMostlyCommonplace(leftStats) && isMostlyCommonplace(rightStats)
  if (mayOverlapByChance && !hasId && !hasSameName) return 'unrelated'

  const overlap = measureOverlap(leftStats, rightStats, hasId ? probesMax.withId : probesMax.withoutId)
  if (overlap.count === 0) return 'unrelated'

  const areBothIds = left.isId && right.isId
  const mayBeForeignKey = left.node.tree !== right.node.tree && (left.isKey || right.isKey)
  if (mayOverlapByChance) {
    if (hasSameName || (mayBeForeignKey && areBothIds)) return 'joined'
    if (hasId && isBeyondChance(leftStats, rightStats, overlap)) return 'joined'
  } else if (hasId || overlap.share >= 0.5) return 'joined'

  const isNearlyContained = overlap.share >= 0.9 && overlap.count >= 5
  return isNearlyContained && (mayBeForeignKey || areBothIds) ? 'doubtful' : 'unrelated'
}

interface Overlap {
  /** The number of compared values that both fields have. */
  readonly count: number
  /** The part of the smaller sample that is also in the larger one. */
  readonly share: number
}

function measureOverlap(left: SurveyedFieldStats, right: SurveyedFieldStats, probeLimit: number): Overlap {
  const smaller = left.distinct.count <= right.distinct.count ? left : right
  const larger = smaller === left ? right : left
  let probes = 0
  let count = 0
  for (const hash of smaller.distinct.hashes) {
    if (hash >= larger.distinct.limit) continue
    if (larger.distinct.has(hash)) count += 1
    probes += 1
    if (probes >= probeLimit) break
  }
  return { count, share: count / Math.max(1, probes) }
}

/** The part of the numbers between its lowest and its highest that a field has. */
const measureDensity = ({ distinct, lowest, highest }: SurveyedFieldStats): number => distinct.count / (highest - lowest + 1)

/** Whether far more numbers are shared than the density of the denser field explains. e^14 is about a million to one. */
function isBeyondChance(left: SurveyedFieldStats, right: SurveyedFieldStats, { count, share }: Overlap): boolean {
  const density = Math.max(measureDensity(left), measureDensity(right))
  const logLikelihoodRatio = count * Math.log(share / density)
  return share > 2 * density && logLikelihoodRatio > 14
}
