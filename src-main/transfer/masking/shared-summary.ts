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
  const shortened = new Map<string, string>()
  const outermost: string[] = []
  const collect = (node: FieldNode): void => {
    for (const child of [...node.members.values(), ...Object.values(node.inner)]) {
      if (child.isReviewed) {
        collect(child)
        continue
      }
      outermost.push(child.path)
      for (const { path, tree } of child.descendants()) shortened.set(`${tree.topic}:${path}`, `${tree.topic}:${node.path}.*`)
    }
  }
  for (const tree of trees) collect(tree.root)
  const isShareable = (sentence: string) => !outermost.some(path => sentence.includes(path))
  const shareWarning = (sentence: string): string[] => {
    if (isShareable(sentence)) return [sentence]
    const listAt = sentence.indexOf(': ')
    const isOnlyInList = listAt > 0 && outermost.every(path => !sentence.includes(path) || sentence.indexOf(path) > listAt)
    return isOnlyInList ? [`${sentence.slice(0, listAt)}.`] : []
  }
  const share = (report: MaskReport): MaskReport => {
    const shorten = (path: string) => shortened.get(`${report.topic}:${path}`)?.slice(report.topic.length + 1) ?? path
    const shortenAll = (paths: readonly string[]) => [...new Set(paths.map(shorten))]
    const kept = shortenAll(report.kept)
    const replaced = shortenAll([...report.masked, ...report.partlyMasked])
    const warnings = report.warnings.flatMap(shareWarning)
    const omitted = report.warnings.length - warnings.length
    const risks = new Map(report.looksPrivate.map(it => [shorten(it.field), it.reason]))
    return {
      topic: report.topic,
      records: report.records,
      masked: replaced.filter(path => !kept.includes(path)),
      partlyMasked: replaced.filter(path => kept.includes(path)),
      kept,
      unreviewedNames: report.unreviewedNames,
      namesReplacedIn: shortenAll(report.namesReplacedIn ?? []),
      dottedNames: report.dottedNames?.filter(name => [...kept, ...replaced].some(path => path.includes(name))),
      unmaskable: report.unmaskable,
      times: report.times,
      dropped: report.dropped,
      looksPrivate: Array.from(risks, ([field, reason]) => ({
        field,
        reason: isShareable(reason) ? reason : 'it repeats a masked field',
      })),
      warnings: omitted === 0 ? warnings : [...warnings, `The bundle omits ${plural(omitted, 'warning')} with unreviewed names.`],
    }
  }
  const shared = reports.map(share)
  const kept = new Set(shared.flatMap(report => report.kept.map(path => `${report.topic}:${path}`)))
  return { masked: [...new Set(masked.map(it => shortened.get(it) ?? it))].filter(it => !kept.has(it)), reports: shared }
}
