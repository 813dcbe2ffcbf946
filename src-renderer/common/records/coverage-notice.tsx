// A banner for a result that was read from a topic, such as a search. The result's coverage lists its gaps: what could not be read, and
// why. A result is outdated if the local cluster has since been replaced by a reset or a restore from a snapshot.
import type { ReactNode } from 'react'
import { type Coverage, type Gap, isFailedRead, listGaps, toSentence } from '../../../src-main/contract/coverage.ts'
import { plural } from '../../../src-main/shared/text/numbers.ts'
import { Banner, RetryButton } from '../../widgets/display/states.tsx'
import { useReplacementCount } from '../cluster/local-cluster.ts'
import { texts } from '../texts.ts'

interface CoverageNoticeProps {
  readonly connection: string
  readonly coverage: Coverage
  /** Identifies the result that the coverage belongs to, so that it can be marked as outdated. Omit it for a view that reloads itself. */
  readonly result?: object | undefined
  readonly onRetry?: (() => void) | undefined
  /** Other remedies than reading again. */
  readonly actions?: ReactNode
}

/** For each result, how often its cluster had been replaced when it was first shown. */
const replacementCountWhenFirstShown = new WeakMap<object, number>()

/** Whether a gap is part of normal operation, so that the banner need not look like a warning. */
const isExpected = ({ reason, isRoutine }: Gap): boolean => isRoutine === true || reason === 'limit'
/** Whether reading again may close the gap. */
const isTemporary = (gap: Gap): boolean => isFailedRead(gap) || gap.reason === 'open-transaction' || gap.reason === 'schema'

/** Says what a result leaves out, or that it is outdated. Shows nothing for a complete and current result. */
export function CoverageNotice({ connection, coverage: { gaps }, result, onRetry, actions }: CoverageNoticeProps) {
  const replacementCount = useReplacementCount(connection)
  if (result !== undefined && !replacementCountWhenFirstShown.has(result))
    replacementCountWhenFirstShown.set(result, replacementCount)
  const isOutdated = result !== undefined && replacementCountWhenFirstShown.get(result) !== replacementCount
  if (gaps.length === 0 && !isOutdated) return null
  const messages = listGaps({ gaps })
  const advice = gaps.find(gap => gap.advice !== undefined)?.advice ?? []
  const sentences = [isOutdated ? texts.outdated : [], messages.map(toSentence), advice].flat()
  const topics = [...new Set(gaps.flatMap(gap => gap.topic ?? []))]
  return (
    <Banner
      tone={!isOutdated && gaps.every(isExpected) ? 'info' : 'warn'}
      actions={
        <>
          {actions}
          {(isOutdated || gaps.some(isTemporary)) && <RetryButton onRetry={onRetry} />}
        </>
      }
    >
      {sentences.join(' ')}
      {messages.length < gaps.length && (
        <details>
          <summary>All {plural(topics.length, 'affected topic')}</summary>
          <div tabIndex={0} style={{ maxHeight: '6lh', overflowY: 'auto' }}>
            {topics.join(', ')}
          </div>
        </details>
      )}
    </Banner>
  )
}
