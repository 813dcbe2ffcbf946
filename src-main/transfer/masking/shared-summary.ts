import type { MaskReport } from '../../contract/slice-contents.ts'
import { plural } from '../../shared/text/numbers.ts'
import type { FieldNode, FieldTree } from './survey/field-node.ts'

export interface MaskSummary {
  /** The fields whose values were all replaced, each with its topic unless a rule masked it in every topic. */
  readonly masked: string[]
  readonly reports: MaskReport[]
}

/**
 * Removes the names in plain JSON that nobody has reviewed, because they may be data. Their paths end in `*` instead, and sentences that
 * mention them lose their list of fields, or are left out. Replaced names are in no path anyway.
 */
export function withoutUnreviewedNames({ masked, reports }: MaskSummary, trees: readonly FieldTree[]): MaskSummary {
  const unreviewed = findUnreviewedPaths(trees)
  const redactedReports = reports.map(report => redactReport(report, unreviewed))
  const kept = new Set(redactedReports.flatMap(report => report.kept.map(path => `${report.topic}:${path}`)))
  const redactedMasked = new Set(masked.map(field => unreviewed.replacements.get(field) ?? field))
  return { masked: [...redactedMasked].filter(field => !kept.has(field)), reports: redactedReports }
}

interface UnreviewedPaths {
  /** The paths that end in their first unreviewed name. */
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
  const redactReason = (reason: string) => (outermost.some(path => reason.includes(path)) ? 'it repeats a masked field' : reason)
  const kept = redactPaths(report.kept)
  const replaced = redactPaths([...report.masked, ...report.partlyMasked])
  const reasonByField = new Map(report.looksPrivate.map(({ field, reason }) => [redactPath(field), reason]))
  return {
    topic: report.topic,
    records: report.records,
    masked: replaced.filter(path => !kept.includes(path)),
    partlyMasked: replaced.filter(path => kept.includes(path)),
    kept,
    unreviewedNames: report.unreviewedNames,
    namesReplacedIn: redactPaths(report.namesReplacedIn ?? []),
    dottedNames: report.dottedNames?.filter(name => [...kept, ...replaced].some(path => path.includes(name))),
    unmaskable: report.unmaskable,
    times: report.times,
    dropped: report.dropped,
    looksPrivate: Array.from(reasonByField, ([field, reason]) => ({ field, reason: redactReason(reason) })),
    warnings: redactWarnings(report.warnings, outermost),
  }
}

function redactWarnings(warnings: readonly string[], unreviewedPaths: readonly string[]): string[] {
  const redacted = warnings.flatMap(warning => redactWarning(warning, unreviewedPaths) ?? [])
  const omitted = warnings.length - redacted.length
  return omitted === 0 ? redacted : [...redacted, `The bundle omits ${plural(omitted, 'warning')} with unreviewed names.`]
}

/** Cuts off the list of fields after the colon if it has an unreviewed path. Returns undefined if the sentence itself has one. */
function redactWarning(warning: string, unreviewedPaths: readonly string[]): string | undefined {
  const mentioned = unreviewedPaths.filter(path => warning.includes(path))
  if (mentioned.length === 0) return warning
  const listAt = warning.indexOf(': ')
  const isOnlyInList = listAt > 0 && mentioned.every(path => warning.indexOf(path) > listAt)
  return isOnlyInList ? `${warning.slice(0, listAt)}.` : undefined
}
