import { Copy } from 'lucide-react'
import type { Cost, Finding } from '../../../src-main/contract/views/findings.ts'
import type { ObservedClientView } from '../../../src-main/contract/views/requests.ts'
import { useConnection } from '../../common/cluster/connections.ts'
import { useAllFindings, useDiagnosis } from '../../common/monitoring/diagnosis.ts'
import { Headline } from '../../common/monitoring/headline.tsx'
import { ActionCommand } from '../../common/monitoring/action-command.tsx'
import { PoisonRecordButton } from '../../common/records/record-reset.tsx'
import { IconButton } from '../../widgets/controls/button.tsx'
import { copyText } from '../../widgets/input/clipboard.ts'
import { formatBytes, formatRate, plural } from '../../../src-main/shared/text/numbers.ts'
import { Status } from '../../widgets/display/marks.tsx'
import { findCommonName } from './client-picker.tsx'
import { removalPrefix } from '../../../src-main/shared/wording/findings-text.ts'
import { suspectBullet } from '../../../src-main/shared/wording/suspects-text.ts'
import { classes } from '../../widgets/classes.ts'
import { texts } from './texts.ts'
import styles from './requests.module.css'
import { FindingNotes } from '../../common/monitoring/finding-notes.tsx'
import { EarlierFindings, LibraryDefaults } from '../../common/monitoring/folded-findings.tsx'
import { isLibraryDefault, levelTones, toLifetimeKey } from '../../common/monitoring/group-findings.tsx'
import { FindingEvidence } from '../../common/monitoring/finding-evidence.tsx'

const words = texts.doctor
/** An application that uses a new client id per connection can cause a thousand findings. The headline still counts them all. */
const cardsMax = 30
/**
 * The headline while loading, in which a non-breaking space keeps the line's height. It also supplies the fields that `buildHeadline`
 * leaves out. `rest` is the text after `main`.
 */
const blankHeadline = { tone: 'muted', main: '\u00a0', rest: '' } as const

interface ClientFindingsProps {
  readonly connection: string
  /** The keys by which the app identifies the selected clients. Undefined if all clients are selected. */
  readonly keys: readonly string[] | undefined
  /** The selected clients, or undefined while loading. */
  readonly clients: readonly ObservedClientView[] | undefined
}

/**
 * A *finding* is a problem, risk or hint that the app has diagnosed from a client's requests, with evidence and a suggested fix.
 * This shows the selected clients' current findings as cards. Library defaults and earlier findings are folded.
 */
export function ClientFindings({ connection, keys, clients }: ClientFindingsProps) {
  const clusterFindings = useAllFindings(connection)
  const isLocal = useConnection(connection)?.kind === 'local'
  // A finding about clients has their keys. One about something else, such as a group, only lists the client ids that are involved.
  const isAboutSelection = ({ about, clients: clientIds }: Finding): boolean => {
    if (about.kind === 'clients') return keys === undefined || about.keys.some(key => keys.includes(key))
    return clients?.some(it => clientIds.includes(it.clientId)) ?? false
  }
  const currentFindings = clusterFindings?.filter(isAboutSelection)
  const cardFindings = currentFindings?.filter(it => !isLibraryDefault(it))
  const earlierFindings = useDiagnosis(connection)?.earlier?.filter(isAboutSelection) ?? []
  const isAllSelected = keys === undefined
  const headline = cardFindings && clients && buildHeadline(cardFindings, clients, { isAllSelected, isLocal })
  return (
    <section className={styles.doctor} aria-label={words.label} tabIndex={0}>
      <Headline {...blankHeadline} {...headline} />
      <Cards findings={cardFindings ?? []} connection={connection} />
      <div className={styles.folded}>
        <LibraryDefaults findings={currentFindings ?? []} notesMax={cardsMax} render={renderCards} />
        <EarlierFindings findings={earlierFindings} render={renderCards} />
      </div>
    </section>
  )
}

const renderCards = (findings: readonly Finding[]) => <Cards findings={findings} />

const listFormat = new Intl.ListFormat('en-GB')

/** Counts the findings, which are sorted most severe first. Without any, says whether the clients are active. */
function buildHeadline(
  findings: readonly Finding[],
  clients: readonly ObservedClientView[],
  { isAllSelected, isLocal }: { readonly isAllSelected: boolean; readonly isLocal: boolean },
) {
  // The texts take the name of the selected clients. Given undefined, they speak of all applications instead.
  const nameSelectionOr = (nameIfNoneInCommon: string): string | undefined => {
    if (isAllSelected) return undefined
    return findCommonName(clients) ?? nameIfNoneInCommon
  }
  const selectionName = nameSelectionOr(clients.length === 0 ? 'this client' : 'these clients')
  const [worstFinding] = findings
  if (worstFinding !== undefined)
    return { tone: levelTones[worstFinding.level], main: words.found(formatLevelCounts(findings), selectionName) }

  // On a remote cluster, only the clients that connect through the proxy are seen, and the texts say so.
  const { nobody: noClientsText, notConnected: describeInactive, well: describeHealthy } = isLocal ? words : words.ofProxy
  if (isAllSelected && clients.length === 0) return { main: noClientsText, rest: words.nobodyRest }
  const isActive = clients.some(it => it.connections > 0 || (it.requestsPerSecond ?? 0) > 0)
  if (isActive) return { main: describeHealthy(selectionName) }
  // This sentence begins with the name, as in "The client is not connected".
  return { main: describeInactive(nameSelectionOr('The client')) }
}

/** For example "1 problem and 2 hints". */
function formatLevelCounts(findings: readonly Finding[]): string {
  const counts = Object.keys(levelTones).map(level => ({ level, count: findings.filter(it => it.level === level).length }))
  return listFormat.format(counts.filter(({ count }) => count > 0).map(({ level, count }) => plural(count, level)))
}

/** Only current findings get a `connection`, which enables their actions. */
const Cards = ({ findings, connection }: { readonly findings: readonly Finding[]; readonly connection?: string }) =>
  findings.length === 0 ? null : (
    <div className={styles.cards}>
      {findings.slice(0, cardsMax).map(it => (
        <FindingCard key={toLifetimeKey(it)} finding={it} connection={connection} />
      ))}
    </div>
  )

function FindingCard({ finding, connection }: { readonly finding: Finding; readonly connection: string | undefined }) {
  const { cost, cure: suggestedFix, evidence, level, lines: configLines, sentence } = finding
  // `configLines` has the setting to change in each client library. For the CLI, the suggested fix ends with these lines too.
  // The card shows them separately, so they are removed from its text.
  const advice = configLines.reduce((text, line) => text.replace(`\nWith ${line.library}: ${line.text}`, ''), suggestedFix)
  const label = finding.libraryDefault ? words.defaultOf(finding.libraryDefault.library) : words.levels[level]
  const tone = isLibraryDefault(finding) || finding.closed !== undefined ? 'muted' : levelTones[level]
  return (
    <article className={styles.card} aria-label={sentence}>
      <h3>{sentence}</h3>
      <p>
        <Status tone={tone}>{label}.</Status>{' '}
        {connection === undefined ? evidence : <FindingEvidence connection={connection} finding={finding} />}
      </p>
      <Advice text={advice} />
      <p className={classes('muted', styles.cardNotes)}>
        <FindingNotes finding={finding} />
      </p>
      {connection !== undefined && finding.id === 'poison-record' && (
        <div className={styles.cardActions}>
          <PoisonRecordButton connection={connection} finding={finding} kind="skip" />
          <PoisonRecordButton connection={connection} finding={finding} kind="replay" />
        </div>
      )}
      {connection !== undefined && <ActionCommand connection={connection} action={finding.action} />}
      {cost !== null && <CostBars cost={cost} />}
      {configLines.map(({ library, text }) => (
        <div key={library} className={styles.line}>
          <code>{text}</code>
          {configLines.length > 1 && <span className="muted">{library}</span>}
          {/* A line that tells the user to remove a setting has nothing to copy. */}
          {!text.startsWith(removalPrefix) && (
            <IconButton label={words.copy(library)} onClick={() => void copyText(text)}>
              <Copy aria-hidden />
            </IconButton>
          )}
        </div>
      ))}
    </article>
  )
}

/** Shows the first line of a fix as its instruction, any further lines as paragraphs, and its suspects as a list. */
function Advice({ text }: { readonly text: string }) {
  const lines = text.split('\n').filter(line => line !== '')
  const suspects = lines.filter(line => line.startsWith(suspectBullet))
  return (
    <>
      {lines
        .filter(line => !suspects.includes(line))
        .map((line, index) => (
          <p key={line}>
            {index === 0 && <b>{words.whatToDo} </b>}
            {line}
          </p>
        ))}
      {suspects.length > 0 && (
        <ul className={styles.suspects}>
          {suspects.map(line => (
            <li key={line}>{line.slice(suspectBullet.length)}</li>
          ))}
        </ul>
      )}
    </>
  )
}

/** Draws two bars, which compare a rate such as requests per second before and after the fix. */
function CostBars({ cost: { now, cured: afterFix, unit } }: { readonly cost: Cost }) {
  // The 1 avoids a division by zero.
  const highestCost = Math.max(now, afterFix ?? 0) || 1
  const renderBar = (name: string, amount: number, colour: string) => (
    <>
      <dt>{name}</dt>
      <dd className={styles.meter} aria-hidden>
        <i style={{ width: `${(100 * amount) / highestCost}%`, background: `var(--${colour})` }} />
      </dd>
      <dd>{unit === 'bytes/s' ? `${formatBytes(Math.round(amount))}/s` : formatRate(amount).replace('/s', ` ${unit}`)}</dd>
    </>
  )
  return (
    <dl className={styles.cost}>
      {renderBar(words.now, now, 'others')}
      {afterFix !== null && renderBar(words.cured, afterFix, 'good')}
    </dl>
  )
}
