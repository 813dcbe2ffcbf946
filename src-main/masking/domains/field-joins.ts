// Decides which fields hold the same identifiers, so that their pseudonyms (masked values) must match. Such fields are "joined".
// A `FieldNode` is one field of one topic. Its `stats` come from a first pass over the records, the survey. They include `distinct`,
// a sample of the hashes of the field's distinct values.
// Equal values prove a join, unless they have low entropy: small numbers, times or single letters, which unrelated fields
// have in common by chance. For example, `customerId` and a key that both contain "C-90417" are joined. `quantity` and `floor`,
// which both contain 1 to 9, are not.
import type { FieldNode } from '../survey/field-node.ts'
import { normalizeName } from '../survey/field-rules.ts'
import type { SurveyedFieldStats } from '../survey/field-stats.ts'
import { hasIdName, withoutTypeWrapper } from '../survey/private-fields.ts'
import type { TopicSurvey } from '../survey/survey.ts'

export type FieldPair = readonly [FieldNode, FieldNode]

/** Matches paths such as `key`, `key.id` and `key[]`. */
export const isInKey = ({ path }: FieldNode): boolean => /^key(?:$|[.[])/.test(path)

/** Whether the field is in the record's key, is the key of a map, or has a name such as `customerId`. */
export const isIdField = (node: FieldNode): boolean => isInKey(node) || node.isMapKey || hasIdName(node.path)

export const hasMostlyLowEntropy = ({ lowEntropyValues, values }: SurveyedFieldStats): boolean => lowEntropyValues > values / 2

const equalRecordsShareMin = 0.9

/** Whether two fields were equal in nearly every record that has both. */
export const areUsuallyEqual = (left: FieldNode, right: FieldNode, equalRecords: number): boolean =>
  equalRecords >= equalRecordsShareMin * Math.min(left.stats.records, right.stats.records)

/** Finds the fields that repeat each other within a record, such as the key and an id. */
export function findRepeatedFields({ equalCounts }: TopicSurvey): FieldPair[] {
  // For each pair of fields, `equalCounts` has the number of records in which their values were equal.
  const pairs: FieldPair[] = []
  for (const [node, counts] of equalCounts)
    for (const [other, equalRecords] of counts)
      if (areUsuallyEqual(node, other, equalRecords) && !mayRepeatByChance(node, other)) pairs.push([node, other])
  return pairs
}

const variedValuesMin = 3

/** Two fields that are always 0 or 1 are often equal without being related. */
function mayRepeatByChance(node: FieldNode, other: FieldNode): boolean {
  if (isIdField(node) && isIdField(other)) return false
  return hasMostlyLowEntropy(node.stats) && node.stats.distinct.count < variedValuesMin
}

/**
 * Sets `isMasked` on each field that repeats a masked one, because it would otherwise reveal that value. If one of the user's masking
 * rules says to leave the field unmasked, the field gets a warning instead.
 */
export function maskRepetitions(pairs: readonly FieldPair[]): void {
  // Equal fields are only paired with the first of them: for a, b and c, the pairs are (a, b) and (a, c). If b is masked, it takes
  // one round to mask a, and possibly a second one to mask c.
  for (let round = 0; round < 2; round += 1)
    for (const [left, right] of pairs) {
      maskRepetition(left, right)
      maskRepetition(right, left)
    }
}

function maskRepetition(repeating: FieldNode, original: FieldNode): void {
  if (repeating.isMasked || !original.isMasked) return
  const isKeptByRule = repeating.rule !== undefined
  if (isKeptByRule) repeating.stats.warning = `it repeats ${original.reportedPath}`
  else repeating.isMasked = true
}

interface ComparedField {
  readonly node: FieldNode
  readonly isId: boolean
  readonly isKey: boolean
  /** The last step of its path, normalized. */
  readonly name: string
}

function describeField(node: FieldNode): ComparedField {
  // A step that only names a type, such as MongoDB's `$oid` in `id.$oid`, is not the field's name.
  const lastStep = withoutTypeWrapper(node.path).replace(/^.*\./, '')
  return { node, isId: isIdField(node), isKey: isInKey(node), name: normalizeName(lastStep) }
}

/** Comparing takes quadratic time, so only this many fields are compared. The user's rules can still join the others. */
const comparedFieldsMax = 2_000

/** Compares the values of all fields, across records and topics. Pairs whose overlap may be a coincidence are returned separately. */
export function findJoinedFields(nodes: readonly FieldNode[]): { joined: FieldPair[]; possiblyJoined: FieldPair[] } {
  const idsFirst = nodes.map(describeField).sort((a, b) => Number(b.isId) - Number(a.isId))
  const fields = idsFirst.slice(0, comparedFieldsMax)
  const joined: FieldPair[] = []
  const possiblyJoined: FieldPair[] = []
  for (const [index, left] of fields.entries())
    for (const right of fields.slice(index + 1)) {
      const relation = findRelation(left, right)
      if (relation === 'joined') joined.push([left.node, right.node])
      if (relation === 'possibly joined') possiblyJoined.push([left.node, right.node])
    }
  return { joined, possiblyJoined }
}

/** Unrelated fields often have these names. */
const genericName = /^(?:id|number|no|code|value|\*)$/
/** How many values of two fields are compared, depending on whether one of the fields is an id. */
const comparedValuesMax = { withId: 20_000, withoutId: 256 }

/** Two fields that are not ids are joined if they have at least this share of their values in common. */
const joinedShareMin = 0.5
/** From this overlap on, fields that were not joined are reported to the user. */
const reportedOverlapMin = { share: 0.9, count: 5 }

function findRelation(left: ComparedField, right: ComparedField): 'joined' | 'possibly joined' | 'unrelated' {
  const isEitherId = left.isId || right.isId
  const mayOverlapByChance = hasMostlyLowEntropy(left.node.stats) && hasMostlyLowEntropy(right.node.stats)
  const areRelatedByRoleOrName = isEitherId || haveSameName(left, right)
  if (mayOverlapByChance && !areRelatedByRoleOrName) return 'unrelated'

  const comparedCountMax = isEitherId ? comparedValuesMax.withId : comparedValuesMax.withoutId
  const overlap = measureOverlap(left.node.stats, right.node.stats, comparedCountMax)
  if (overlap.count === 0) return 'unrelated'

  // For an id with high-entropy values, a single common value is enough.
  const isOverlapEnough = isEitherId || overlap.share >= joinedShareMin
  const isJoined = mayOverlapByChance ? hasFurtherEvidence(left, right, overlap) : isOverlapEnough
  if (isJoined) return 'joined'
  return isWorthReporting(left, right, overlap) ? 'possibly joined' : 'unrelated'
}

const haveSameName = (left: ComparedField, right: ComparedField): boolean =>
  left.name === right.name && !genericName.test(left.name)

/** Whether one field is in the record key of a topic, and the other is in another topic. */
function mayBeForeignKey(left: ComparedField, right: ComparedField): boolean {
  // Each topic has its own tree of fields.
  const areInDifferentTopics = left.node.tree !== right.node.tree
  return areInDifferentTopics && (left.isKey || right.isKey)
}

/** Equal low-entropy values prove a join only together with the names of the fields, their roles, or statistics. */
function hasFurtherEvidence(left: ComparedField, right: ComparedField, overlap: Overlap): boolean {
  if (haveSameName(left, right)) return true
  if (left.isId && right.isId && mayBeForeignKey(left, right)) return true
  return (left.isId || right.isId) && isBeyondChance(left.node.stats, right.node.stats, overlap)
}

/** Whether the user should hear of two fields that were not joined: one nearly contains the other, and their roles suggest a join. */
function isWorthReporting(left: ComparedField, right: ComparedField, { share, count }: Overlap): boolean {
  const isNearlyContained = share >= reportedOverlapMin.share && count >= reportedOverlapMin.count
  return isNearlyContained && (mayBeForeignKey(left, right) || (left.isId && right.isId))
}

interface Overlap {
  /** The number of compared values that both fields have. */
  readonly count: number
  /** `count` as a fraction of the compared values, from 0 to 1. */
  readonly share: number
}

/** Takes the values of the field with fewer distinct values, and looks each one up in the other field. */
function measureOverlap(left: SurveyedFieldStats, right: SurveyedFieldStats, comparedCountMax: number): Overlap {
  const smaller = left.distinct.count <= right.distinct.count ? left : right
  const larger = smaller === left ? right : left
  let comparedCount = 0
  let count = 0
  for (const hash of smaller.distinct.hashes) {
    // A sample only has the values whose hash is below its limit, so it says nothing about the others.
    if (hash >= larger.distinct.limit) continue
    if (larger.distinct.has(hash)) count += 1
    comparedCount += 1
    if (comparedCount >= comparedCountMax) break
  }
  return { count, share: count / Math.max(1, comparedCount) }
}

/** How densely a field's numbers fill their range: 0.1 for 100 distinct numbers between 1 and 1,000. */
const measureDensity = ({ distinct, lowest, highest }: SurveyedFieldStats): number => distinct.count / (highest - lowest + 1)

/** e^14 is about a million to one. */
const logLikelihoodRatioMin = 14

/**
 * Whether the fields have far more numbers in common than chance explains. If the denser field has a density of 0.1, then 10% of any
 * numbers in its range are in it by chance. Finding all of 20 numbers there is beyond chance.
 */
function isBeyondChance(left: SurveyedFieldStats, right: SurveyedFieldStats, { count, share }: Overlap): boolean {
  const density = Math.max(measureDensity(left), measureDensity(right))
  // Each common value is `share / density` times as likely if the fields are related as if they are not.
  const logLikelihoodRatio = count * Math.log(share / density)
  const isTwiceExpectedShare = share > 2 * density
  return isTwiceExpectedShare && logLikelihoodRatio > logLikelihoodRatioMin
}
