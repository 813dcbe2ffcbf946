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
const dottedNamesMax = 1_000
const sharedNamesMax = 30

type Steps = readonly string[]

/** Groups paths by their first step, and by the further steps that a whole group shares. Each group has the rest of its paths. */
function groupPaths(paths: readonly Steps[]): { name: string; inner: Steps[] }[] {
  const groups = new Map<string, Steps[]>()
  for (const [name, ...rest] of paths) {
    if (name === undefined) continue
    const group = groups.get(name) ?? []
    group.push(rest)
    groups.set(name, group)
  }
  return Array.from(groups, ([name, inner]) => {
    const [only] = inner.every(steps => steps[0] === inner[0]?.[0]) ? groupPaths(inner) : []
    return only === undefined ? { name, inner } : { name: `${name}.${only.name}`, inner: only.inner }
  })
}

/** Draws paths as a tree. The largest branches get a line, and smaller or deeper ones only a count. */
function drawTree(paths: readonly Steps[], levels: number): { text: string; tree: string[] } {
  const groups = groupPaths(paths)
  const branches = groups
    .filter(it => levels > 0 && it.inner.length > 1)
    .sort((left, right) => right.inner.length - left.inner.length)
    .slice(0, branchesMax)
  const label = ({ name, inner }: (typeof groups)[number]) => (inner.length > 1 ? `${name} (${formatCount(inner.length)})` : name)
  const tree = branches.flatMap(group => {
    const branch = drawTree(group.inner, levels - 1)
    return [`${label(group)}${branch.text && `: ${branch.text}`}`, ...branch.tree.map(line => `  ${line}`)]
  })
  // A branch is a field too if it has map keys or text of its own.
  const own = paths.some(steps => steps.length === 0) ? ['(itself)'] : []
  return { text: formatList([...own, ...groups.filter(it => !branches.includes(it)).map(label)], namesPerLineMax), tree }
}

/** Splits a path at the dots that are not part of a name. */
function splitPath(path: string, dottedNames: readonly string[]): Steps {
  const steps: string[] = []
  for (const part of path.split('.')) {
    const joined = `${steps.at(-1)}.${part.replaceAll('[]', '')}.`
    steps.push(dottedNames.some(name => `${name}.`.startsWith(joined)) ? `${steps.pop()}.${part}` : part)
  }
  return steps
}

function describeFields(label: string, fields: readonly string[], { dottedNames = [] }: MaskReport): ReportLine[] {
  if (fields.length === 0) return []
  const list = fields.join(', ')
  if (fields.length <= listedFieldsMax && list.length <= listedCharsMax)
    return [{ label, text: list, tree: [], isWarning: false }]
  const paths = fields.map(field => splitPath(field, dottedNames.slice(0, dottedNamesMax)))
  const { text, tree } = drawTree(paths, treeLevels)
  return [{ label, text: plural(fields.length, 'field'), tree: text === '' ? tree : [text, ...tree], isWarning: false }]
}

export const safeValuesCaution = 'These values stay because they look safe, which is only a guess'

/** One line for each field. */
export const formatSafeValues = (safeValues: readonly SafeValues[]): string[] =>
  safeValues.map(({ field, values, hasMore }) => `${field}: ${values.join(', ')}${hasMore ? ', and more' : ''}`)

function describeSafeValues({ safeValues = [] }: MaskReport, howToMask: string): ReportLine[] {
  if (safeValues.length === 0) return []
  return [{ label: 'guessed', text: `${safeValuesCaution}. ${howToMask}`, tree: formatSafeValues(safeValues), isWarning: true }]
}

const timeTexts = { keep: 'timestamps are not shifted', shift: 'times are shifted into the past by a secret number of weeks' }
const unmaskableTexts = { skip: 'are skipped', placeholder: 'become placeholders' }

function describeOptions({ times, unmaskable }: MaskReport): ReportLine[] {
  if (times === undefined || unmaskable === undefined) return []
  const text = `${timeTexts[times]}, and records that cannot be masked ${unmaskableTexts[unmaskable]}`
  return [{ label: 'options', text, tree: [], isWarning: false }]
}

/** Sentences that name the options of the CLI, or the controls of the UI. */
export interface MaskingAdvice {
  readonly howToReview: string
  readonly howToMask: string
}

export const howToMaskInCli = 'If one is private, add --mask FIELD.'

/** Describes what masking did to a topic. What needs a check comes first. Slices and copies list the skipped records themselves. */
export function describeMasking(report: MaskReport, { howToReview, howToMask }: MaskingAdvice): ReportLine[] {
  const { masked, partlyMasked, kept, looksPrivate, warnings } = report
  const { unreviewedNames = 0, sharedNames = [], namesReplacedIn = [] } = report
  const warn = (label: string, text: string): ReportLine => ({ label, text, tree: [], isWarning: true })
  const whollyKept = kept.filter(field => !partlyMasked.includes(field))
  const unreviewed = `${plural(unreviewedNames, 'name stays', 'names stay')}, and may be data, also in this report. ${howToReview}`
  const shared = `These names stay because most records share them: ${formatList(sharedNames, sharedNamesMax)}`
  return [
    ...looksPrivate.map(it => warn('looks private', `${it.field}, because ${it.reason}`)),
    ...describeSafeValues(report, howToMask),
    ...(unreviewedNames === 0 ? [] : [warn('unreviewed', unreviewed)]),
    ...(sharedNames.length === 0 ? [] : [warn('review first', shared)]),
    ...warnings.map(it => warn('warning', it)),
    ...describeFields('names replaced in', namesReplacedIn, report),
    ...describeFields('partly kept', partlyMasked, report),
    ...describeFields('kept', kept.length === 0 ? ['no values'] : whollyKept, report),
    ...describeFields('masked', masked, report),
    ...describeOptions(report),
  ]
}

export const formatMasking = (report: MaskReport): string[] =>
  describeMasking(report, {
    howToReview: `To review them, run: brokerbench mask ${report.topic} --anonymize`,
    howToMask: howToMaskInCli,
  }).flatMap(({ label, text, tree }) => [`  ${label}: ${text}`, ...tree.map(line => `    ${line}`)])

const groupLabels: Readonly<Record<NameGroup['kind'], string>> = {
  doubtful: 'Stay, but may be data',
  field: 'Stay, because they look like field names',
  unconfirmed: 'Replaced, because they are not confirmed',
  data: 'Replaced, because they look like data',
}

/** Puts the groups of names under their headings, for the CLI and the UI. */
export const labelNameGroups = (groups: readonly NameGroup[]): { label: string; groups: NameGroup[] }[] =>
  Object.entries(groupLabels)
    .map(([kind, label]) => ({ label, groups: groups.filter(it => it.kind === kind) }))
    .filter(it => it.groups.length > 0)
