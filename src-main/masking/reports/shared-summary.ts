// Redacts the summary of a masking run before it goes into a bundle that other people will read.
// In JSON without a schema, a property name may itself be data, such as a user name that is the key of a map. A name is
// unreviewed if the user has neither confirmed it nor written it in a rule, and the summary must not reveal such names.
// Example: if `ada` is unreviewed, the path `value.visits.ada.count` is reported as `value.visits.*`.
import type { MaskReport } from '../../contract/slice-contents.ts'
import { plural } from '../../shared/text/numbers.ts'
import type { FieldNode, FieldTree } from '../survey/field-node.ts'

export interface MaskSummary {
  /** The fields whose values were all replaced, as `topic:path`. A field that a rule has masked in every topic has only its path. */
  readonly masked: string[]
  readonly reports: MaskReport[]
}

/**
 * Cuts off each path at its first unreviewed name. A warning that mentions such a path loses its list of fields, or is left out.
 * `trees` has the tree of each topic's fields. A name that masking has treated as a map key is already `*` there, and needs no redaction.
 */
export function withoutUnreviewedNames({ masked, reports }: MaskSummary, trees: readonly FieldTree[]): MaskSummary {
  const unreviewedPaths = findUnreviewedPaths(trees)
  const redactedReports = reports.map(report => redactReport(report, unreviewedPaths))
  const keptFields = new Set(redactedReports.flatMap(report => report.kept.map(path => `${report.topic}:${path}`)))
  const redactedMasked = new Set(masked.map(field => unreviewedPaths.replacements.get(field) ?? field))
  // A redacted path may now stand for both masked and kept fields. It then no longer counts as masked.
  return { masked: [...redactedMasked].filter(field => !keptFields.has(field)), reports: redactedReports }
}

interface UnreviewedPaths {
  /** The paths that end in their first unreviewed name, such as `value.visits.ada`. */
  readonly outermost: readonly string[]
  /** For each path with an unreviewed name, the path that ends in `*` instead. Both are written as `topic:path`. */
  readonly replacements: ReadonlyMap<string, string>
}

function findUnreviewedPaths(trees: readonly FieldTree[]): UnreviewedPaths {
  const outermost: string[] = []
  const replacements = new Map<string, string>()
  const collect = (parent: FieldNode): void => {
    const { topic } = parent.tree
    for (const child of parent.listChildren()) {
      if (child.isReviewed) {
        collect(child)
        continue
      }
      outermost.push(child.path)
      // The descendants include the child itself.
      for (const { path } of child.descendants()) replacements.set(`${topic}:${path}`, `${topic}:${parent.path}.*`)
    }
  }
  for (const tree of trees) collect(tree.root)
  return { outermost, replacements }
}

function redactReport(report: MaskReport, { outermost, replacements }: UnreviewedPaths): MaskReport {
  const prefix = `${report.topic}:`
  const redactPath = (path: string) => replacements.get(prefix + path)?.slice(prefix.length) ?? path
  const redactPaths = (paths: readonly string[]) => [...new Set(paths.map(redactPath))]
  // `looksPrivate` lists unmasked fields that may be private, each with a reason. One reason mentions a path: "it repeats <path>".
  const redactReason = (reason: string) => (outermost.some(path => reason.includes(path)) ? 'it repeats a masked field' : reason)
  const keptPaths = redactPaths(report.kept)
  const replacedPaths = redactPaths([...report.masked, ...report.partlyMasked])
  const reasonByField = new Map(report.looksPrivate.map(({ field, reason }) => [redactPath(field), reason]))
  // `dottedNames` lists the field names that contain a dot. It must not reveal one that was cut out of the paths.
  const isStillInAPath = (name: string) => [...keptPaths, ...replacedPaths].some(path => path.includes(name))
  return {
    topic: report.topic,
    records: report.records,
    masked: replacedPaths.filter(path => !keptPaths.includes(path)),
    partlyMasked: replacedPaths.filter(path => keptPaths.includes(path)),
    kept: keptPaths,
    unreviewedNames: report.unreviewedNames,
    namesReplacedIn: redactPaths(report.namesReplacedIn ?? []),
    dottedNames: report.dottedNames?.filter(isStillInAPath),
    unmaskable: report.unmaskable,
    times: report.times,
    dropped: report.dropped,
    looksPrivate: Array.from(reasonByField, ([field, reason]) => ({ field, reason: redactReason(reason) })),
    warnings: redactWarnings(report.warnings, outermost),
  }
}

function redactWarnings(warnings: readonly string[], unreviewedPaths: readonly string[]): string[] {
  const redactedWarnings = warnings.flatMap(warning => redactWarning(warning, unreviewedPaths) ?? [])
  const omittedCount = warnings.length - redactedWarnings.length
  return omittedCount === 0
    ? redactedWarnings
    : [...redactedWarnings, `The bundle omits ${plural(omittedCount, 'warning')} with unreviewed names.`]
}

/**
 * Many warnings have the form "Sentence: path, path." If an unreviewed path is in that list, only the sentence is returned. If it is
 * anywhere else, the result is undefined, and the warning has to be left out.
 */
function redactWarning(warning: string, unreviewedPaths: readonly string[]): string | undefined {
  const mentionedPaths = unreviewedPaths.filter(path => warning.includes(path))
  if (mentionedPaths.length === 0) return warning
  const listAt = warning.indexOf(': ')
  const isOnlyInList = listAt > 0 && mentionedPaths.every(path => warning.indexOf(path) > listAt)
  return isOnlyInList ? `${warning.slice(0, listAt)}.` : undefined
}
