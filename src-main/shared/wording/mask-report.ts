// The text of a masking report, for the CLI and the UI. It lists which fields were masked or kept, and what the user should
// check. That includes names, such as the keys of a JSON object, because a name may be personal data too.
// A long list of fields is drawn as a tree. Each path is split into steps, and paths with the same first step form a group. For
// example, `value.id`, `value.address.city` and `value.address.zip` become the line "value (3): id", with "address (2): city,
// zip" indented below it.
import type { MaskReport } from '../../contract/slice-contents.ts'
import type { NameGroup, SafeValues } from '../../contract/views/masking.ts'
import { formatCount, plural } from '../text/numbers.ts'
import { formatList } from '../text/lists.ts'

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
const namesPerLineMax = 8
const branchesMax = 8
const treeLevels = 2
/** A dotted name is a single field name that contains a dot, such as `trace.id`. */
const dottedNamesMax = 1_000
const sharedNamesMax = 30

/** The names in a field's path. */
type Steps = readonly string[]

interface PathGroup {
  /** The steps that all paths of the group start with, joined by dots. */
  readonly name: string
  /** The remaining steps of each path. */
  readonly remainders: readonly Steps[]
}

/** Groups paths by their first step. */
function groupPaths(paths: readonly Steps[]): PathGroup[] {
  const remaindersByName = new Map<string, Steps[]>()
  for (const [name, ...remainder] of paths) {
    if (name === undefined) continue
    const remainders = remaindersByName.get(name) ?? []
    remainders.push(remainder)
    remaindersByName.set(name, remainders)
  }
  return Array.from(remaindersByName, ([name, remainders]) => extendGroupName({ name, remainders }))
}

/** Moves the further steps that all paths of a group share into its name. */
function extendGroupName(group: PathGroup): PathGroup {
  const { name, remainders } = group
  const nextStep = remainders[0]?.[0]
  if (nextStep === undefined || remainders.some(remainder => remainder[0] !== nextStep)) return group
  return extendGroupName({ name: `${name}.${nextStep}`, remainders: remainders.map(remainder => remainder.slice(1)) })
}

const formatGroup = ({ name, remainders }: PathGroup): string =>
  remainders.length > 1 ? `${name} (${formatCount(remainders.length)})` : name

/** Draws paths as a tree. The largest groups become branches with lines of their own, and `summary` lists the others. */
function drawTree(paths: readonly Steps[], levels: number): { summary: string; lines: string[] } {
  const groups = groupPaths(paths)
  const expandableGroups = levels > 0 ? groups.filter(group => group.remainders.length > 1) : []
  const branches = expandableGroups.sort((left, right) => right.remainders.length - left.remainders.length).slice(0, branchesMax)
  const summarizedGroups = groups.filter(group => !branches.includes(group)).map(formatGroup)
  // A path without further steps means that the branch is a field too, for example because it has text of its own.
  if (paths.some(steps => steps.length === 0)) summarizedGroups.unshift('(itself)')
  return {
    summary: formatList(summarizedGroups, namesPerLineMax),
    lines: branches.flatMap(branch => drawBranch(branch, levels - 1)),
  }
}

function drawBranch(branch: PathGroup, levels: number): string[] {
  const { summary, lines } = drawTree(branch.remainders, levels)
  const heading = summary === '' ? formatGroup(branch) : `${formatGroup(branch)}: ${summary}`
  return [heading, ...lines.map(line => `  ${line}`)]
}

/** Splits a path at the dots that are not part of a name. With the dotted name `trace.id`, `headers.trace.id` has two steps. */
function splitPath(path: string, dottedNames: readonly string[]): Steps {
  const steps: string[] = []
  for (const part of path.split('.')) {
    const previous = steps.at(-1)
    if (previous !== undefined && continuesName(previous, part, dottedNames)) steps[steps.length - 1] = `${previous}.${part}`
    else steps.push(part)
  }
  return steps
}

/** Whether `start.part` is one of the dotted names, or the beginning of one. */
function continuesName(start: string, part: string, dottedNames: readonly string[]): boolean {
  const joinedName = `${start}.${part.replaceAll('[]', '')}`
  return dottedNames.some(name => name === joinedName || name.startsWith(`${joinedName}.`))
}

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

/** Lists a few fields in one line, and draws more as a tree. */
function describeFields(label: string, fields: readonly string[], { dottedNames = [] }: MaskReport): ReportLine[] {
  if (fields.length === 0) return []
  const list = fields.join(', ')
  if (fields.length <= listedFieldsMax && list.length <= listedCharsMax) return [createLine(label, list)]
  const consideredNames = dottedNames.slice(0, dottedNamesMax)
  const paths = fields.map(field => splitPath(field, consideredNames))
  const { summary, lines } = drawTree(paths, treeLevels)
  return [createLine(label, plural(fields.length, 'field'), summary === '' ? lines : [summary, ...lines])]
}

export const safeValuesCaution = 'These values stay because they look safe, which is only a guess'

/** One line for each field. */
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

/** Sentences that name the options of the CLI, or the controls of the UI. */
export interface MaskingAdvice {
  readonly howToReview: string
  readonly howToMask: string
}

export const howToMaskInCli = 'If one is private, add --mask FIELD.'

/** Describes what masking did to a topic. What needs a check comes first. Slices and copies list the skipped records themselves. */
export function describeMasking(report: MaskReport, { howToReview, howToMask }: MaskingAdvice): ReportLine[] {
  const { masked, partlyMasked, kept, looksPrivate, warnings, namesReplacedIn = [] } = report
  const whollyKept = kept.filter(field => !partlyMasked.includes(field))
  return [
    ...looksPrivate.map(({ field, reason }) => createWarning('looks private', `${field}, because ${reason}`)),
    ...describeSafeValues(report, howToMask),
    ...describeUnreviewedNames(report, howToReview),
    ...describeSharedNames(report),
    ...warnings.map(warning => createWarning('warning', warning)),
    ...describeFields('names replaced in', namesReplacedIn, report),
    ...describeFields('partly kept', partlyMasked, report),
    ...describeFields('kept', kept.length === 0 ? ['no values'] : whollyKept, report),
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

/** Puts the groups of names under their headings, for the CLI and the UI. */
export const labelNameGroups = (groups: readonly NameGroup[]): { label: string; groups: NameGroup[] }[] =>
  Object.entries(nameGroupLabels)
    .map(([kind, label]) => ({ label, groups: groups.filter(it => it.kind === kind) }))
    .filter(it => it.groups.length > 0)
