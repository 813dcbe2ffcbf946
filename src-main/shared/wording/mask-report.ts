// The text of a masking report, for the CLI and the UI. Masking replaces personal data in copied records, and the report lists which
// fields were masked or kept, and what the user should check.
// In JSON without a schema, a property name can be personal data too, such as `ada` in `{"visits": {"ada": 3}}`. Masking guesses which
// names are data, and replaces them. The others stay, and count as *unreviewed* until the user has confirmed that they are field names.
import type { MaskReport } from '../../contract/slice-contents.ts'
import type { NameGroup, SafeValues } from '../../contract/views/masking.ts'
import { plural } from '../text/numbers.ts'
import { formatList } from '../text/lists.ts'
import { drawFieldTree } from './field-tree.ts'

export interface ReportLine {
  readonly label: string
  readonly text: string
  /** Further lines, indented by their depth. */
  readonly tree: readonly string[]
  readonly isWarning: boolean
}

/** Up to this many fields are listed with their whole paths. */
const listedFieldsMax = 12
const listedCharsMax = 240
const sharedNamesMax = 30

const createLine = (label: string, text: string, tree: readonly string[] = []): ReportLine => ({
  label,
  text,
  tree,
  isWarning: false,
})
const createWarning = (label: string, text: string, tree: readonly string[] = []): ReportLine => ({
  label,
  text,
  tree,
  isWarning: true,
})

/**
 * Lists a few field paths in one line, and draws more as a tree. The tree splits each path at its dots, except within the `dottedNames`,
 * such as `trace.id`.
 */
function describeFields(label: string, fields: readonly string[], { dottedNames = [] }: MaskReport): ReportLine[] {
  if (fields.length === 0) return []
  const list = fields.join(', ')
  if (fields.length <= listedFieldsMax && list.length <= listedCharsMax) return [createLine(label, list)]
  return [createLine(label, plural(fields.length, 'field'), drawFieldTree(fields, dottedNames))]
}

export const safeValuesCaution = 'These values stay because they look safe, which is only a guess'

/** Lists the values that were left unmasked because they look harmless, in one line for each field. */
export const formatSafeValues = (safeValues: readonly SafeValues[]): string[] =>
  safeValues.map(({ field, values, hasMore }) => `${field}: ${values.join(', ')}${hasMore ? ', and more' : ''}`)

function describeSafeValues({ safeValues = [] }: MaskReport, howToMask: string): ReportLine[] {
  if (safeValues.length === 0) return []
  return [createWarning('guessed', `${safeValuesCaution}. ${howToMask}`, formatSafeValues(safeValues))]
}

function describeUnreviewedNames({ unreviewedNames = 0 }: MaskReport, howToReview: string): ReportLine[] {
  if (unreviewedNames === 0) return []
  const namesStay = plural(unreviewedNames, 'name stays', 'names stay')
  return [createWarning('unreviewed', `${namesStay}, and may be data, also in this report. ${howToReview}`)]
}

/** Warns about names that look like data, but were not replaced because most records have them. */
function describeSharedNames({ sharedNames = [] }: MaskReport): ReportLine[] {
  if (sharedNames.length === 0) return []
  const names = formatList(sharedNames, sharedNamesMax)
  return [createWarning('review first', `These names stay because most records share them: ${names}`)]
}

const timeTexts = { keep: 'timestamps are not shifted', shift: 'times are shifted into the past by a secret number of weeks' }
const unmaskableTexts = { skip: 'are skipped', placeholder: 'become placeholders' }

function describeOptions({ times, unmaskable }: MaskReport): ReportLine[] {
  if (times === undefined || unmaskable === undefined) return []
  const text = `${timeTexts[times]}, and records that cannot be masked ${unmaskableTexts[unmaskable]}`
  return [createLine('options', text)]
}

/** Sentences that tell the user what to do. The CLI names its flags in them, and the UI its controls. */
export interface MaskingAdvice {
  readonly howToReview: string
  readonly howToMask: string
}

export const howToMaskInCli = 'If one is private, add --mask FIELD.'

/** Describes what masking did to a topic. The warnings, which the user should check, come first. */
export function describeMasking(report: MaskReport, { howToReview, howToMask }: MaskingAdvice): ReportLine[] {
  const { masked, partlyMasked, kept, looksPrivate, warnings, namesReplacedIn = [] } = report
  // `kept` lists every field with at least one original value, so it includes those that are partly masked.
  const whollyKept = kept.filter(field => !partlyMasked.includes(field))
  const keptFieldsOrNotice = kept.length === 0 ? ['no values'] : whollyKept
  return [
    ...looksPrivate.map(({ field, reason }) => createWarning('looks private', `${field}, because ${reason}`)),
    ...describeSafeValues(report, howToMask),
    ...describeUnreviewedNames(report, howToReview),
    ...describeSharedNames(report),
    ...warnings.map(warning => createWarning('warning', warning)),
    ...describeFields('names replaced in', namesReplacedIn, report),
    ...describeFields('partly kept', partlyMasked, report),
    ...describeFields('kept', keptFieldsOrNotice, report),
    ...describeFields('masked', masked, report),
    ...describeOptions(report),
  ]
}

/** Returns the lines of a report for the CLI. */
export function formatMasking(report: MaskReport): string[] {
  const howToReview = `To review them, run: brokerbench mask ${report.topic} --anonymize`
  const lines = describeMasking(report, { howToReview, howToMask: howToMaskInCli })
  return lines.flatMap(({ label, text, tree }) => [`  ${label}: ${text}`, ...tree.map(line => `    ${line}`)])
}

const nameGroupLabels: Readonly<Record<NameGroup['kind'], string>> = {
  doubtful: 'Stay, but may be data',
  field: 'Stay, because they look like field names',
  unconfirmed: 'Replaced, because they are not confirmed',
  data: 'Replaced, because they look like data',
}

/** For the review of field names, sorts groups of names under headings that say whether masking keeps or replaces them. */
export const labelNameGroups = (groups: readonly NameGroup[]): { label: string; groups: NameGroup[] }[] =>
  Object.entries(nameGroupLabels)
    .map(([kind, label]) => ({ label, groups: groups.filter(it => it.kind === kind) }))
    .filter(it => it.groups.length > 0)
