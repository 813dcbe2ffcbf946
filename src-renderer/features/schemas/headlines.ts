import type { RecordsFit, RepairStep, SchemaUse, SchemaVerdict, VersionName } from '../../../src-main/contract/views/registry.ts'
import type { Sentence } from '../../common/monitoring/sentence.ts'
import { formatAgo } from '../../../src-main/shared/text/numbers.ts'
import { texts } from './texts.ts'

const headline = (main: string, rest = '', tone: Sentence['tone'] = 'muted'): Sentence => ({ tone, main, rest })

export interface VersionContext extends VersionName {
  readonly latest: number | undefined
  /** The versions that the topic's newest records use. Undefined while loading, or if the subject has no topic. */
  readonly uses: readonly SchemaUse[] | undefined
  readonly nowMs: number
}

/** Builds the headline for a registered version. */
export function describeVersion({ version, isDeleted, latest, uses = [], nowMs }: VersionContext): Sentence {
  const words = texts.headlines
  if (isDeleted) return headline(words.deleted(version), words.deletedDetail, 'warn')
  const own = uses.find(use => use.version === version)
  const newest = uses.toSorted((a, b) => b.timestampMs - a.timestampMs)[0]
  const recency = version === latest || latest === undefined ? words.isLatest(version) : words.isEarlier(version, latest)
  if (own !== undefined) return headline(recency, words.used(own.topic, formatAgo(own.timestampMs, nowMs)))
  return headline(recency, newest === undefined ? '' : words.otherUsed(newest.topic, newest.version))
}

export interface DraftContext {
  /** The version number that the draft will get. */
  readonly version: number
  /** The version that the draft was copied from, as long as it is unchanged. */
  readonly copyOf: number | undefined
  /** `failed` if the request to the registry failed. */
  readonly verdict: SchemaVerdict | 'failed' | undefined
  readonly fit: Pick<RecordsFit, 'checked' | 'misfits'> | undefined
}

/** Builds the headline for a draft: whether it can be registered, and how it would affect existing records. */
export function describeDraft({ version, copyOf, verdict, fit }: DraftContext): Sentence {
  const words = texts.headlines
  if (copyOf !== undefined) return headline(words.copy(version, copyOf), words.copyDetail)
  if (verdict === undefined) return headline(words.checking(version))
  if (verdict === 'failed') return headline(words.checkFailed(version))
  if (verdict.state === 'invalid') return headline(words.invalid)
  const unread = fit === undefined || fit.misfits === 0 ? undefined : words.affectedRecords(fit.misfits, fit.checked)
  if (verdict.state === 'compatible') {
    if (unread !== undefined) return headline(words.compatible(version), words.butCannotRead(unread), 'warn')
    return headline(words.compatible(version), fit === undefined || fit.checked === 0 ? '' : words.allRead(fit.checked))
  }
  const { reason, places } = verdict
  if (reason === null) return headline(words.refused(version))
  const fields = [...new Set(places.map(({ field }) => field))]
  const blame = fields.length === 0 || fields.includes('') ? '' : words.incompatibleFields(fields)
  if (reason.reader === 'earlier') return headline(words.earlierCannotRead(version, reason.version), blame)
  return headline(
    unread === undefined ? words.cannotReadVersion(version, reason.version) : words.cannotRead(version, unread),
    blame,
  )
}

/** Describes the steps of a repair in one sentence. */
export function describeRepair(steps: readonly RepairStep[]): string {
  const text = new Intl.ListFormat('en').format(steps.map(step => texts.repair.steps[step.kind](step)))
  return `${text.charAt(0).toUpperCase()}${text.slice(1)}.`
}
