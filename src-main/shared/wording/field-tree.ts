// Draws a long list of field paths as a compact tree. Paths that start with the same name are grouped and counted. For example,
// `value.id`, `value.address.city` and `value.address.zip` become:
//
//   value (3): id
//     address (2): city, zip
import { formatCount } from '../text/numbers.ts'
import { formatList } from '../text/lists.ts'

const namesPerLineMax = 8
const branchesMax = 8
const treeLevels = 2
const dottedNamesMax = 1_000

/** Returns the lines of the tree. `dottedNames` lists the field names that contain a dot themselves, such as `trace.id`. */
export function drawFieldTree(fields: readonly string[], dottedNames: readonly string[]): string[] {
  const consideredNames = dottedNames.slice(0, dottedNamesMax)
  const paths = fields.map(field => splitPath(field, consideredNames))
  const { summary, lines } = drawTree(paths, treeLevels)
  return summary === '' ? lines : [summary, ...lines]
}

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
  // In a path, `[]` after a name marks an array. It is not part of the name.
  const joinedName = `${start}.${part.replaceAll('[]', '')}`
  return dottedNames.some(name => name === joinedName || name.startsWith(`${joinedName}.`))
}
