import type { ReactNode } from 'react'
import type { Verdict } from '../../../src-main/contract/views/findings.ts'
import { classes } from '../../widgets/classes.ts'
import type { Sentence } from './sentence.ts'
import styles from './headline.module.css'
import { FindingNotes } from './finding-notes.tsx'
import { FindingEvidence } from './finding-evidence.tsx'

interface HeadlineProps extends Pick<Sentence, 'tone'> {
  /** The situation, such as `billing is stuck.` */
  readonly main: ReactNode
  /** The consequence or details, which follow in a muted color. */
  readonly rest: ReactNode
  /** Truncates the text to one line, so that the layout does not shift when it changes. */
  readonly isOneLine?: boolean
  /** Never truncates the text, which must be read in full, such as the question of a lab. */
  readonly wraps?: boolean
  /** Renders an `h1`, for pages without another title. */
  readonly isTitle?: boolean
  readonly isSmall?: boolean
  /** False for text that changes too often for screen readers to announce. */
  readonly isLive?: boolean
}

/** The most prominent text of a page: the current situation, followed by its consequence. */
export function Headline({
  tone,
  main,
  rest,
  isTitle = false,
  isSmall = false,
  isOneLine = false,
  isLive = true,
  wraps = false,
}: HeadlineProps) {
  const Heading = isTitle ? 'h1' : 'h2'
  // A progress message, such as `Scanning…`, is shown as body text, but takes up the same height as a headline.
  const isProgress = typeof main === 'string' && typeof rest === 'string' && `${main} ${rest}`.trim().endsWith('…')
  return (
    <div className="grow" role={isLive ? 'status' : undefined}>
      <Heading
        className={classes(styles.headline, isOneLine && styles.oneLine)}
        data-tone={tone}
        data-small={isSmall}
        data-wraps={wraps}
        title={isOneLine && typeof main === 'string' ? `${main} ${String(rest)}`.trim() : undefined}
      >
        <span className={isProgress ? styles.progress : undefined}>
          {keepDurationsTogether(main)} <span className="muted">{keepDurationsTogether(rest)}</span>
        </span>
      </Heading>
    </div>
  )
}

/** Matches a duration such as `250 ms` or `1 min 23 s`. Because of the capture group, `split` returns the matches at its odd indexes. */
const durationPattern = /(?<![\w-])([\d.,]+ (?:ms|s|min|h|d)(?: \d+ (?:s|min|h))?)\b/

/** Keeps a line from breaking inside `1 min 23 s`. */
function keepDurationsTogether(text: ReactNode): ReactNode {
  if (typeof text !== 'string') return text
  return text.split(durationPattern).map((part, index) => {
    const isDuration = index % 2 === 1
    if (!isDuration) return part
    return (
      // oxlint-disable-next-line react/no-array-index-key -- the parts of a text have no identity but their position
      <span key={index} className={styles.whole}>
        {part}
      </span>
    )
  })
}

/** Shows the result of a diagnosis. If it reports a finding, the details go below the headline in body text, with a link to the manual. */
export const VerdictHeadline = ({
  connection,
  verdict,
  ...style
}: { readonly connection: string; readonly verdict: Verdict } & Pick<HeadlineProps, 'isTitle' | 'isSmall' | 'wraps'>) =>
  verdict.finding === null ? (
    <Headline tone={verdict.tone} main={verdict.main} rest={verdict.rest} {...style} />
  ) : (
    <div className="grow">
      <Headline tone={verdict.tone} main={verdict.main} rest="" {...style} />
      <p className={styles.note}>
        <FindingEvidence connection={connection} finding={verdict.finding} text={verdict.rest} />{' '}
        <FindingNotes finding={verdict.finding} />
      </p>
    </div>
  )

interface PageHeadProps extends Omit<HeadlineProps, 'isSmall'> {
  /** A line below the sentence. */
  readonly note?: ReactNode
  /** Buttons for the suggested next step. */
  readonly children?: ReactNode
}

/** The sentence at the top of a page. */
export const PageHead = ({ note, children, ...sentence }: PageHeadProps) => (
  <div className={styles.head}>
    <div className="grow">
      <Headline {...sentence} />
      {note !== undefined && <p className={styles.note}>{note}</p>}
    </div>
    {children}
  </div>
)
