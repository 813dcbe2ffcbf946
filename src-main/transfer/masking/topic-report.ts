// Counts what masking (replacing private data with pseudonyms) did to one topic, and turns the counts into its report. The topic's
// fields form a tree, with one `FieldNode` for each path, such as `value.email`.
// The report also covers property names in plain JSON, which may be data, such as `ada` in `{"visits": {"ada": 3}}`. Such a name
// is either replaced or kept. A kept name is unreviewed if the user has neither confirmed it nor written it in a rule.
import type { Masking } from '../../contract/masking.ts'
import type { MaskReport } from '../../contract/slice-contents.ts'
import type { SafeValues } from '../../contract/views/masking.ts'
import { formatList } from '../../shared/text/lists.ts'
import { plural } from '../../shared/text/numbers.ts'
import type { FieldNode, FieldTally, FieldTree } from './survey/field-node.ts'
import { findPrivacySignInName, hasBirthName, hasTimeName } from './survey/private-fields.ts'
import { ReasonCounts } from './unmaskable.ts'

/** A warning lists at most this many fields. */
const listedPathsMax = 5

/** Whether records that cannot be masked get a placeholder or are skipped, and whether times are kept or shifted. */
export type MaskingTreatment = { readonly [Name in 'unmaskable' | 'times']: NonNullable<Masking[Name]> }

/** The counts of the records that were masked so far. */
export class TopicTally {
  readonly fields = new Map<FieldNode, FieldTally>()
  /** The records that could not be masked, by reason: those that were replaced with filler, and those that were skipped. */
  readonly placeholders = new ReasonCounts()
  readonly dropped = new ReasonCounts()
  records = 0
  /** Skipped records that had a key. */
  droppedKeys = 0
  /** Values that were masked as plain text, although they may have a structure. */
  plainTexts = 0
  /** Keys that hash to another partition once they are masked. */
  repartitionedKeys = 0
  /** Protobuf fields that were removed because their schema doesn't describe them. */
  removedFields = 0
}

/** `safeValues` lists the harmless values, such as a status of `PAID`, that the option `keepSafe` has left unmasked, if it applies. */
export function createTopicReport(
  tree: FieldTree,
  tally: TopicTally,
  treatment: MaskingTreatment,
  safeValues: SafeValues[] | undefined,
): MaskReport {
  const keptPaths = listPaths(tally, field => field.kept > 0)
  const replacedPaths = listPaths(tally, field => field.masked > 0)
  const maskedNodes = tree.listNodes().filter(node => node.isMasked)
  const { unreviewedNames, sharedNames } = findKeptNames(maskedNodes)
  const objectsWithReplacedNames = maskedNodes.filter(hasReplacedNames)
  return {
    topic: tree.topic,
    records: tally.records,
    masked: replacedPaths.filter(path => !keptPaths.includes(path)),
    partlyMasked: replacedPaths.filter(path => keptPaths.includes(path)),
    kept: keptPaths,
    unreviewedNames: unreviewedNames.size,
    ...(sharedNames.size > 0 && { sharedNames: [...sharedNames] }),
    namesReplacedIn: [...new Set(objectsWithReplacedNames.map(node => node.path))],
    ...(safeValues && { safeValues }),
    ...treatment,
    dropped: tally.dropped.all(),
    looksPrivate: listPrivateKeptFields(tally),
    warnings: [
      ...warnAboutUnmaskable(tree.topic, tally),
      ...warnAboutNames(tree, objectsWithReplacedNames),
      ...warnAboutTimes(tree, replacedPaths, treatment),
      ...warnAboutSideEffects(tree.topic, tally),
    ],
  }
}

function listPaths({ fields }: TopicTally, matches: (field: FieldTally) => boolean): string[] {
  const paths = new Set<string>()
  for (const [node, field] of fields) if (matches(field)) paths.add(node.path)
  return [...paths]
}

/**
 * `unreviewedNames` are in the output although nobody has reviewed them. `sharedNames` are those among them that look like data, and
 * were kept only because most records have them.
 */
function findKeptNames(objects: readonly FieldNode[]): { unreviewedNames: Set<string>; sharedNames: Set<string> } {
  const members = objects.flatMap(node => [...node.members.values()])
  const unreviewedMembers = members.filter(member => !member.isReviewed && member.stats.occurrences > 0)
  const sharedMembers = unreviewedMembers.filter(member => member.isKeptForFrequency)
  const mapKeys = objects.flatMap(node => [...node.keptMapKeys])
  return {
    unreviewedNames: new Set([...unreviewedMembers.map(member => member.name), ...mapKeys]),
    sharedNames: new Set([...sharedMembers.map(member => member.name), ...mapKeys]),
  }
}

/** Whether some property names of the object were taken to be data, and were masked as the keys of a map. */
function hasReplacedNames({ replacedNames, unnamedChildren }: FieldNode): boolean {
  const maskedMapKeys = unnamedChildren.mapKey?.tally?.masked ?? 0
  return replacedNames.size > 0 && maskedMapKeys > 0
}

function listPrivateKeptFields({ fields }: TopicTally): { field: string; reason: string }[] {
  const reasons = new Map<string, string>()
  for (const [node, field] of fields) {
    const reason = field.kept === 0 ? undefined : explainRisk(node, field)
    if (reason !== undefined) reasons.set(node.path, reason)
  }
  return Array.from(reasons, ([field, reason]) => ({ field, reason }))
}

/**
 * Returns why the kept values of a field look private, as a clause such as "it repeats value.email", or undefined if they don't.
 * `keptStats` covers only the kept values, and `node.stats` all values that were seen before masking began.
 */
function explainRisk(node: FieldNode, { kept: keptCount, stats: keptStats }: FieldTally): string | undefined {
  if (keptStats.warning !== undefined) return keptStats.warning
  const valueSign = keptStats.findPrivacySign()
  if (valueSign !== undefined) return `it holds ${valueSign.description}`
  if (node.stats.warning !== undefined) return node.stats.warning
  const keptOnlyBooleansOrEnums = keptStats.enumsAndBooleans === keptCount
  const nameSign = keptOnlyBooleansOrEnums ? undefined : findPrivacySignInName(node.path)
  return nameSign && `its name suggests ${nameSign.description}`
}

function* warnAboutUnmaskable(topic: string, { placeholders, droppedKeys, plainTexts }: TopicTally): Generator<string> {
  for (const { records, reason } of placeholders.all())
    yield `${topic} gets ${plural(records, 'placeholder')}, because ${reason}.`
  if (droppedKeys > 0)
    yield `Skipped ${plural(droppedKeys, 'record')} with a key. In a compacted topic, the key's older value stays current.`
  if (plainTexts > 0)
    yield `Masked ${plural(plainTexts, 'value')} of ${topic} as plain text, because the structure is unknown. Parsing the result may fail.`
}

function* warnAboutNames(tree: FieldTree, objectsWithReplacedNames: readonly FieldNode[]): Generator<string> {
  const { topic, recurringNames, confirmedNames } = tree
  const hasUnconfirmedNames = (node: FieldNode) => [...node.replacedNames.values()].includes('unconfirmed')
  const paths = objectsWithReplacedNames.filter(hasUnconfirmedNames).map(node => node.path)
  if (paths.length > 0)
    yield `Names that are not confirmed were replaced, which includes any new fields: ${formatList(paths, listedPathsMax)}.`
  if (recurringNames.size > 0 && confirmedNames === undefined)
    yield `Replaced ${plural(recurringNames.size, 'name')} that many records of ${topic} have. If any is a field, review the names.`
}

function* warnAboutTimes(tree: FieldTree, replacedPaths: readonly string[], { times }: MaskingTreatment): Generator<string> {
  if (times === 'shift' || tree.defaultMasking !== 'everything') return
  const scrambledPaths = replacedPaths.filter(path => hasTimeName(path) && !hasBirthName(path))
  if (scrambledPaths.length > 0)
    yield `Times lose their order unless you shift them or keep their fields: ${formatList(scrambledPaths, listedPathsMax)}.`
}

function* warnAboutSideEffects(topic: string, { repartitionedKeys, removedFields }: TopicTally): Generator<string> {
  if (repartitionedKeys > 0)
    yield `${plural(repartitionedKeys, 'masked key')} of ${topic} would hash to another partition than before.`
  if (removedFields > 0) yield `Removed ${plural(removedFields, 'Protobuf field')} that the schemas of ${topic} do not describe.`
}
