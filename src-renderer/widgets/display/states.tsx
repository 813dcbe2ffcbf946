// What a view shows instead of its data, or above it: loading, empty, failed, stale and incomplete. `Loaded` chooses among them.
import { createContext, useContext, useLayoutEffect, useRef, useState, type CSSProperties, type ReactNode } from 'react'
import type { Failure } from '../../../src-main/contract/failure.ts'
import { Copy } from 'lucide-react'
import { useIsActiveTab } from '../../bridge/active.ts'
import { bridge } from '../../bridge/bridge.ts'
import { Button, IconButton } from '../controls/button.tsx'
import { copyText } from '../input/clipboard.ts'
import { formatDuration } from '../../../src-main/shared/text/numbers.ts'
import { describeFailure } from '../../../src-main/shared/wording/failure-text.ts'
import styles from './states.module.css'
import { FailureHelp } from './manual-link.tsx'
import { canRetry, type FailureCause, needsConnectionChange } from './retry-rule.ts'
import { texts } from '../texts.ts'
import { StableHeight } from '../layout/stable-height.tsx'
import { actionFailures } from '../use-action.ts'

const defaultSkeletonLines = 6

/** Varies the widths between about 40% and 85%, so that the lines look like text. The numbers are arbitrary. */
const chooseLineWidthPercent = (index: number): number => 85 - ((index * 37) % 45)

/** Grey lines while data is loading. */
export function Skeleton({ lines = defaultSkeletonLines }: { readonly lines?: number }) {
  return (
    <div className={styles.skeleton} role="status" aria-label={texts.loading} data-loading>
      {Array.from({ length: lines }, (_, index) => (
        <i key={`${index}`} style={{ width: `${chooseLineWidthPercent(index)}%` }} />
      ))}
    </div>
  )
}

interface EmptyStateProps {
  readonly title: string
  readonly children?: ReactNode
  readonly actions?: ReactNode
  /** A shell command for the next step, shown with a copy button. */
  readonly command?: string
}

/** Explains why there is nothing here, and offers the next step. */
export function EmptyState({ title, children, actions, command }: EmptyStateProps) {
  return (
    <div className={styles.state}>
      <svg className={styles.drawing} viewBox="0 0 120 28" aria-hidden>
        <path d="M2 14h34m48 0h34M40 4h40v20H40zM47 11h26M47 17h15" />
      </svg>
      <div className={styles.title}>{title}</div>
      {children !== undefined && <p>{children}</p>}
      {command !== undefined && <Command text={command} />}
      {actions !== undefined && <div className={styles.actions}>{actions}</div>}
    </div>
  )
}

const Command = ({ text }: { readonly text: string }) => (
  <div className={styles.command}>
    <code className="cut">{text}</code>
    <IconButton label={texts.copyCommand} onClick={() => void copyText(text, texts.commandCopied)}>
      <Copy aria-hidden />
    </IconButton>
  </div>
)

/** Opens the form of the page's connection. Null if the page has no connection with a form. */
export const EditConnectionContext = createContext<(() => void) | null>(null)

interface RetryProps {
  readonly onRetry?: (() => void) | undefined
  /** Without it, the cause is taken to be temporary. */
  readonly failure?: FailureCause | undefined
  /** The request reads a file, which the user can correct without changing the request. */
  readonly readsFile?: boolean
}

/** Renders nothing where another attempt cannot help. */
function PlainRetryButton({ onRetry, failure, readsFile = false }: RetryProps) {
  if (onRetry === undefined) return null
  if (failure === undefined || canRetry(failure)) return <Button onClick={onRetry}>{texts.retry}</Button>
  const isFileInvalid = readsFile && failure.code === 'BAD_INPUT' && failure.reason === undefined
  return isFileInvalid ? <Button onClick={onRetry}>{texts.reloadFile}</Button> : null
}

/** The controls that can fix the failure of a page. */
function FailureActions({ failure, onRetry }: RetryProps & { readonly failure: Failure }) {
  const editConnection = useContext(EditConnectionContext)
  return (
    <>
      {editConnection !== null && needsConnectionChange(failure) && (
        <Button onClick={editConnection}>{texts.editConnection}</Button>
      )}
      <PlainRetryButton failure={failure} onRetry={onRetry} />
    </>
  )
}

/** An error with its explanation, Kafka's name for it and the controls that can fix it. */
export function FailureState({ failure, onRetry }: { readonly failure: Failure; readonly onRetry?: (() => void) | undefined }) {
  // An old or restricted cluster is not broken, and another attempt would not help.
  if (failure.kafkaError === 'UNSUPPORTED_VERSION') return <EmptyState title={texts.unsupported}>{failure.message}</EmptyState>
  return (
    <div className={styles.state} role="alert">
      <div className={`${styles.title} bad`}>{failure.message}</div>
      {failure.kafkaError !== undefined && <code className="mono">{failure.kafkaError}</code>}
      {failure.hint !== undefined && <p>{failure.hint}</p>}
      <FailureHelp failure={failure} />
      <div className={styles.actions}>
        <FailureActions failure={failure} onRetry={onRetry} />
      </div>
    </div>
  )
}

function withKafkaError(failure: Failure): Failure {
  const { message, kafkaError } = failure
  if (kafkaError === undefined || message.includes(kafkaError)) return failure
  return { ...failure, message: `${message.replace(/\.$/, '')} (${kafkaError})` }
}

/** `FailureState` in one line, for dialogs and bars. */
export function FailureText({ failure }: { readonly failure: Failure }) {
  const text = useRef<HTMLSpanElement>(null)
  useLayoutEffect(() => {
    if (actionFailures.delete(failure)) text.current?.scrollIntoView({ block: 'nearest' })
  }, [failure])
  return (
    <span ref={text} className="bad" role="alert">
      {describeFailure(withKafkaError(failure))}
      <FailureHelp failure={failure} />
    </span>
  )
}

/** The failure of a dialog's plan or preview, which is not repeated until the form changes. */
export const RetryableFailure = (props: RetryProps & { readonly failure: Failure }) => (
  <div>
    <FailureText failure={props.failure} /> <RetryButton {...props} />
  </div>
)

/** A line above content that is incomplete, outdated or special. */
export function Banner(props: {
  readonly tone: 'warn' | 'bad' | 'info'
  readonly children: ReactNode
  readonly actions?: ReactNode
}) {
  return (
    <div className={styles.banner} style={{ '--banner': `var(--${props.tone}-soft)` } as CSSProperties} role="status">
      <span className="grow">{props.children}</span>
      {props.actions}
    </div>
  )
}

/** Says how old the data is and why, with the controls that can fix it. */
export function StaleBanner(props: {
  readonly asOfMs: number
  readonly failure: Failure
  readonly onRetry?: (() => void) | undefined
}) {
  const nowMs = useNow(1_000)
  return (
    <Banner tone="warn" actions={<FailureActions failure={props.failure} onRetry={props.onRetry} />}>
      {texts.asOf(formatDuration(Math.max(0, nowMs - props.asOfMs)), props.failure.message)}
    </Banner>
  )
}

interface MissingProps {
  readonly missing: readonly string[]
  readonly onRetry?: (() => void) | undefined
}

/** Names the parts that could not be loaded. */
export const MissingBanner = ({ missing, onRetry }: MissingProps) =>
  missing.length === 0 ? null : (
    <Banner tone="warn" actions={<RetryButton onRetry={onRetry} />}>
      {texts.partlyMissing(missing.join(' · '))}
    </Banner>
  )

/** A retry button for data that may be missing because access was denied. */
export const RetryButton = ({ onRetry, ...cause }: RetryProps) => (
  <PlainRetryButton {...cause} onRetry={onRetry && (() => clearDenialsAndRetry(onRetry))} />
)

/** Clears the cached authorization failures first, which would otherwise delay the retry. */
const clearDenialsAndRetry = (retry: () => void): void => void bridge.call('access.forgetRefusals', undefined).then(retry, retry)

/** The current time, updated every `everyMs` while the tab is active. */
export function useNow(everyMs: number): number {
  const [nowMs, setNowMs] = useState(() => Date.now())
  const isActive = useIsActiveTab()
  const wasHidden = useRef(false)
  useLayoutEffect(() => {
    const tick = () => setNowMs(Date.now())
    // Catch up at once when the user returns to the tab.
    if (isActive && wasHidden.current) tick()
    wasHidden.current = !isActive
    if (!isActive) return undefined
    const timer = setInterval(tick, everyMs)
    return () => clearInterval(timer)
  }, [everyMs, isActive])
  return nowMs
}

interface LoadedProps<T> {
  readonly state: {
    readonly data: T | undefined
    readonly failure: Failure | undefined
    readonly asOfMs: number
    readonly reload: () => void
  }
  readonly children: (data: T) => ReactNode
  /** Keeps the banner about stale data from moving a chart under the pointer. */
  readonly hasChart?: boolean
  /** The number of grey lines while loading. */
  readonly lines?: number
}

/** Shows one of the four states of a call: loading, failed, outdated data under a banner, or data. Calls `children` only with data. */
export function Loaded<T>({ state, children, lines, hasChart = false }: LoadedProps<T>) {
  if (state.data === undefined)
    return state.failure === undefined ? (
      <Skeleton lines={lines ?? defaultSkeletonLines} />
    ) : (
      <FailureState failure={state.failure} onRetry={state.reload} />
    )
  const banner = state.failure !== undefined && (
    <StaleBanner asOfMs={state.asOfMs} failure={state.failure} onRetry={state.reload} />
  )
  return (
    <>
      {hasChart ? <StableHeight>{banner}</StableHeight> : banner}
      {children(state.data)}
    </>
  )
}
