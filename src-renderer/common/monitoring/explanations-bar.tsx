import { Info, Search } from 'lucide-react'
import { useRef, useState, type KeyboardEvent } from 'react'
import {
  everydayQuestions,
  type EverydayQuestion,
  type Explanation,
  type Explanations,
  type Observation,
} from '../../../src-main/contract/views/explanations.ts'
import type { Finding, WaitingGroup } from '../../../src-main/contract/views/findings.ts'
import { introduceSuspects, withoutSuspects } from '../../../src-main/shared/wording/suspects-text.ts'
import { useCall, type CallState } from '../../bridge/use-call.ts'
import { FindingLink, routeOfSubject } from '../../navigation/finding-link.tsx'
import { usePageAction } from '../../navigation/page-actions.ts'
import { PageLink } from '../../navigation/page-link.tsx'
import type { RouteOf } from '../../navigation/pages.ts'
import { routeId } from '../../navigation/route.ts'
import { memoryField, useTabState } from '../../tab-state/tab-state.ts'
import type { MenuEntry } from '../../widgets/controls/menu.tsx'
import { Loaded, useNow } from '../../widgets/display/states.tsx'
import { useConnection } from '../cluster/connections.ts'
import { useDiagnosis } from './diagnosis.ts'
import { answersQuestion, formatQuestion, questionEndings, questionStart } from './everyday-questions.ts'
import { FindingText } from './folded-findings.tsx'
import type { ListStatus } from './list-status.ts'
import styles from './explanations-bar.module.css'

const questionField = memoryField<EverydayQuestion | null>('explanations.question', null)
const notableMax = 3
const findingsMax = 5
/** A finding that ended longer ago does not explain why records are missing or late now. */
const recentlyClosedMs = 60_000

interface ExplanationsBarProps {
  readonly route: RouteOf<'group'> | RouteOf<'topic'>
  /** The open findings of the group or topic. */
  readonly findings: readonly Finding[] | undefined
  readonly waiting?: WaitingGroup | undefined
  /** The topic itself, or those that the group consumes. */
  readonly topics: readonly string[]
  /** Keeps the bar to one line until a question is chosen, by cutting off the first notable explanation beside the questions. */
  readonly isCompact?: boolean
  /** With this, the bar appears by itself only if the list is empty, or if a cause was observed and there is room. */
  readonly list?: Pick<ListStatus, 'isEmpty' | 'isCramped'>
}

/** A submenu that opens the page's bar at a question. */
export function useQuestionEntries(connection: string): MenuEntry[] {
  const [, setChosen] = useTabState(questionField)
  if (useConnection(connection)?.kind === 'directory') return []
  const entries = everydayQuestions.map(question => ({ label: questionEndings[question], run: () => setChosen(question) }))
  return [{ kind: 'group', label: `${questionStart}…`, entries }]
}

/** The everyday questions about a group or topic. It is the last row of the page and grows upwards, so charts and rows stay put. */
export function ExplanationsBar({ isCompact = false, list, ...props }: ExplanationsBarProps) {
  const { route } = props
  const { connection } = route
  const kind = useConnection(connection)?.kind
  const input = route.kind === 'group' ? { connection, group: route.group } : { connection, topic: route.topic }
  const call = useCall('findings.explain', kind === 'directory' ? null : input, {
    refreshMs: kind === 'foreign' ? 30_000 : 5_000,
  })
  const [chosen, setChosen] = useTabState(questionField)
  const chosenButton = useRef<HTMLButtonElement>(null)
  // Closing an answer must not remove the button that has the focus.
  const [hasFocus, setHasFocus] = useState(false)
  usePageAction(route, 'explain', question => setChosen(everydayQuestions.find(it => it === question) ?? null))
  if (kind === 'directory') return null

  const notable = call.data?.explanations.filter(it => it.isNotable) ?? []
  const isRelevant = list === undefined || list.isEmpty || (notable.length > 0 && !list.isCramped)
  if (!isRelevant && chosen === null && !hasFocus) return null

  const closeOnEscape = (event: KeyboardEvent) => {
    if (event.key !== 'Escape' || chosen === null) return
    event.stopPropagation()
    chosenButton.current?.focus()
    setChosen(null)
  }
  return (
    <div
      className={styles.bar}
      role="group"
      aria-label="Common questions"
      onKeyDown={closeOnEscape}
      onFocus={() => setHasFocus(true)}
      onBlur={event => setHasFocus(event.currentTarget.contains(event.relatedTarget))}
    >
      <div className={styles.questions} data-in-palette>
        <span>{questionStart}…</span>
        {everydayQuestions.map(question => {
          const count = notable.filter(it => it.question === question).length
          const isChosen = question === chosen
          return (
            <button
              key={question}
              ref={isChosen ? chosenButton : null}
              type="button"
              aria-expanded={isChosen}
              onClick={() => setChosen(isChosen ? null : question)}
            >
              {questionEndings[question]} <b>{count > 0 && count}</b>
            </button>
          )
        })}
        {isCompact && chosen === null && notable[0] !== undefined && (
          <span className={styles.preview} title={notable[0].sentence}>
            <Info size={14} aria-hidden />
            <span className="cut">{notable[0].sentence}</span>
          </span>
        )}
      </div>
      {chosen !== null && <Answers {...props} question={chosen} call={call} />}
      {!isCompact && chosen === null && notable.length > 0 && (
        <div className={styles.answers}>
          <ExplanationList explanations={notable.slice(0, notableMax)} />
        </div>
      )}
    </div>
  )
}

interface AnswersProps extends Omit<ExplanationsBarProps, 'isCompact' | 'list'> {
  readonly question: EverydayQuestion
  readonly call: CallState<Explanations>
}

/** Findings come first, because a harmless fact about the configuration must not distract from real trouble. */
function Answers({ route, findings = [], waiting, topics, question, call }: AnswersProps) {
  const { connection } = route
  // The cause may also lie with a producer or a broker.
  const isUpstream = (finding: Finding) =>
    finding.groups.length === 0 &&
    (finding.topics.length === 0 ? finding.about.kind === 'cluster' : finding.topics.some(it => topics.includes(it)))
  const diagnosis = useDiagnosis(connection)
  const upstream = diagnosis?.findings.filter(isUpstream) ?? []
  const openByKey = new Map([...findings, ...upstream].map(it => [it.key, it]))
  // Duplicates, gaps and misplaced records outlast the finding that caused them.
  const namesSubject = (finding: Finding) =>
    route.kind === 'group' && finding.groups.length > 0
      ? finding.groups.includes(route.group)
      : finding.topics.some(it => topics.includes(it))
  const closed = diagnosis?.earlier?.filter(it => namesSubject(it) && !openByKey.has(it.key)) ?? []
  const causes = [...openByKey.values(), ...closed].filter(it => answersQuestion(it, question))
  const nowMs = useNow(5_000)
  const isAboutNow = question === 'nothing' || question === 'late'
  // The page's verdict is newer than the observations, which repeat it.
  const lead = isAboutNow ? waiting?.verdict : undefined
  const isExplained = lead !== undefined && waiting?.upstream?.isLinked === true
  const isOld = (finding: Finding) => isAboutNow && nowMs - (finding.closed?.atMs ?? Infinity) > recentlyClosedMs
  return (
    <section className={styles.answers} aria-label={formatQuestion(question)} tabIndex={0}>
      <h2>{formatQuestion(question)}</h2>
      {lead !== undefined && (
        <p>
          <b>{lead.main}</b> <span className="muted">{lead.rest}</span>
        </p>
      )}
      <Causes route={route} findings={causes.filter(it => !isOld(it))} />
      <Loaded state={call} lines={2}>
        {({ explanations, observations = [], missing }) => {
          const answers = explanations.filter(it => it.question === question)
          const unexplained = lead === undefined ? observations.filter(it => it.questions.includes(question)) : []
          const observed = answers.filter(it => it.isNotable)
          const possible = answers.filter(it => !it.isNotable && !unexplained.some(({ id }) => id === it.id))
          return (
            <>
              {observed.length > 0 && <ExplanationList explanations={observed} />}
              {unexplained.map(it => (
                <Suspects key={JSON.stringify([it.id, it.groups, it.topics])} observation={it} />
              ))}
              {possible.length > 0 && !isExplained && (
                <>
                  <p className="muted">Possible causes:</p>
                  <ExplanationList explanations={possible} />
                </>
              )}
              {lead === undefined && answers.length + causes.length + unexplained.length === 0 && (
                <p>Nothing that Brokerbench can see explains this.</p>
              )}
              {missing.length > 0 && <p className="muted">{missing.join(' ')}</p>}
            </>
          )
        }}
      </Loaded>
      <Causes route={route} findings={causes.filter(isOld)} />
    </section>
  )
}

const Causes = ({ route, findings }: Pick<AnswersProps, 'route'> & { readonly findings: readonly Finding[] }) => (
  <>
    {findings.slice(0, findingsMax).map(finding => (
      <p key={finding.key}>
        <FindingText finding={withoutSuspects(finding)} />{' '}
        {routeId(routeOfSubject(route.connection, finding.about)) !== routeId(route) && (
          <FindingLink connection={route.connection} about={finding.about} />
        )}
      </p>
    ))}
    {findings.length > findingsMax && <p className="muted">and {findings.length - findingsMax} more</p>}
  </>
)

const Suspects = ({ observation: { sentence, library, suspects } }: { readonly observation: Observation }) => (
  <>
    <p>
      <b>{sentence}</b> {suspects.length > 0 && <span className="muted">{introduceSuspects(library)}</span>}
    </p>
    {suspects.length > 0 && (
      <ul>
        {suspects.map(({ id, cause, logLine, check }) => (
          <li key={id}>
            <Search size={14} aria-hidden />
            <span>
              {cause}{' '}
              <span className="muted">
                {logLine !== undefined && (
                  <>
                    Look for <samp>{logLine}</samp>.{' '}
                  </>
                )}
                {check}
              </span>
            </span>
          </li>
        ))}
      </ul>
    )}
  </>
)

const ExplanationList = ({ explanations }: { readonly explanations: readonly Explanation[] }) => (
  <ul>
    {explanations.map(({ sentence, setting, lab, isNotable }, index) => (
      // oxlint-disable-next-line react/no-array-index-key -- ids repeat, and a sentence changes with its figures, which would drop the focus
      <li key={index} data-notable={isNotable}>
        <Info size={14} aria-hidden />
        <span>
          {sentence} <code>{setting}</code> <PageLink route={{ kind: 'labs', lab }}>See the lab</PageLink>
        </span>
      </li>
    ))}
  </ul>
)
