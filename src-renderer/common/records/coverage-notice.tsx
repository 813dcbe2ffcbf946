import type { ReactNode } from 'react'
import { type Coverage, type Gap, isFailedRead, toSentence } from '../../../src-main/contract/coverage.ts'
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
const replacementsAtFirst = new WeakMap<object, number>()

/** These are part of normal operation, so they don't look like a warning. */
const isExpected = ({ reason }: Gap): boolean => reason === 'open-transaction' || reason === 'limit'
const isTemporary = (gap: Gap): boolean => isFailedRead(gap) || gap.reason === 'open-transaction' || gap.reason === 'schema'

/** Says what a result leaves out, or that it is outdated. Shows nothing for a complete and current result. */
export function CoverageNotice({ connection, coverage: { gaps }, result, onRetry, actions }: CoverageNoticeProps) {
  const replacements = useReplacementCount(connection)
  if (result !== undefined && !replacementsAtFirst.has(result)) replacementsAtFirst.set(result, replacements)
  const isOutdated = result !== undefined && replacementsAtFirst.get(result) !== replacements
  if (gaps.length === 0 && !isOutdated) return null
  const sentences = [...(isOutdated ? [texts.outdated] : []), ...gaps.map(gap => toSentence(gap.message))]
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
    </Banner>
  )
}
