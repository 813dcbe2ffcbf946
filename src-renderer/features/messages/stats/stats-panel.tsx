import { Copy, RotateCw, X } from 'lucide-react'
import type { Ref } from 'react'
import { normalizeField } from '../../../../src-main/shared/query/query-text.ts'
import { isSchemaHint } from '../../../../src-main/shared/query/explanation.ts'
import {
  describeRecordsRead,
  formatFieldValue,
  formatGroup,
  listCounts,
  listFigures,
  listGroupFigures,
  listNotes,
} from '../../../../src-main/shared/wording/stats-text.ts'
import type { FieldStats, Grouping, GroupStats, TopValue } from '../../../../src-main/contract/views/stats.ts'
import { type ShowStats, type StatsTarget, statsViews } from '../../../common/records/stats-target.ts'
import { useTimeZone } from '../../../preferences/use-appearance.ts'
import { Button, IconButton } from '../../../widgets/controls/button.tsx'
import { copyText } from '../../../widgets/input/clipboard.ts'
import { Checkbox } from '../../../widgets/controls/fields.tsx'
import { useCommands } from '../../../widgets/input/commands.ts'
import { Facts, Figure } from '../../../widgets/layout/layout.tsx'
import { ProgressBar } from '../../../widgets/display/progress-bar.tsx'
import { Banner, EmptyState, FailureState, Skeleton } from '../../../widgets/display/states.tsx'
import { formatTime } from '../../../widgets/display/time.ts'
import { csvCell } from '../../../../src-main/shared/csv/csv-cell.ts'
import { SubTabs } from '../../../widgets/controls/tabs.tsx'
import { filterText } from '../scan/filter-draft.ts'
import { rangeText } from '../scan/scan-range.ts'
import type { Messages } from '../use-messages.ts'
import { FieldSelect } from './field-select.tsx'
import { Groups, GroupTopValues, useShownGroups } from './groups.tsx'
import { OverTime } from './over-time.tsx'
import { applyHint } from './stats-fields.ts'
import { TopValues } from './top-values.tsx'
import type { StatsRun } from './use-stats.ts'
import { texts } from './texts.ts'
import styles from './stats.module.css'
import { isFailedRead } from '../../../../src-main/contract/coverage.ts'
import { CoverageNotice } from '../../../common/records/coverage-notice.tsx'

interface StatsPanelProps {
  /** The state of the message list beside the panel: its rows, its range (`reading`, `context`) and its search (`searching`). */
  readonly messages: Messages
  /** What to show: the field, the field to group by (`by`), whether only each key's latest value counts (`latest`), and the tab. */
  readonly target: StatsTarget
  /** The scan that computes the statistics. */
  readonly run: StatsRun
  readonly onTarget: ShowStats
  readonly onClose: () => void
  readonly ref: Ref<HTMLElement>
}

const tabs = (['top', 'summary'] as const).map(value => ({ value, label: statsViews[value] }))

/** The top values and statistics of one field, for the range and search of the message list. */
export function StatsPanel(props: StatsPanelProps) {
  const { messages, target, run, onTarget, onClose, ref } = props
  useCommands({ closePanel: onClose })
  return (
    <section ref={ref} aria-label={texts.name} aria-busy={run.isRunning} className={styles.panel} tabIndex={-1}>
      <div className={styles.head}>
        <FieldSelect
          label={texts.field(target.field)}
          value={target.field}
          rows={messages.loadedRows}
          onChange={field => onTarget({ ...target, field })}
        />
        <SubTabs label={texts.views} tabs={tabs} value={target.view} onChange={view => onTarget({ ...target, view })} />
        <IconButton label={texts.close} onClick={onClose}>
          <X aria-hidden />
        </IconButton>
      </div>
      <div className={styles.options}>
        <span className="muted">{texts.groupBy}</span>
        <FieldSelect
          label={`${texts.groupBy}: ${target.by ?? texts.noGroups}`}
          value={target.by ?? ''}
          none={texts.noGroups}
          rows={messages.loadedRows}
          onChange={by => onTarget({ ...target, by: by || undefined })}
        />
        <Checkbox label={texts.latest} checked={target.latest === true} onChange={latest => onTarget({ ...target, latest })} />
      </div>
      <Content {...props} />
      <Footer {...props} />
    </section>
  )
}

function Content({ messages, target, onTarget, run }: StatsPanelProps) {
  const { stats, failure, isStopped, barFilters, restart } = run
  const { reading, context, searching, selection } = messages
  // With `latest`, the scan first finds each key's newest record, and `recordsRead` stays 0 during that pass.
  if (stats === undefined || (stats.state === 'running' && stats.recordsRead === 0)) {
    if (failure !== undefined) return <FailureState failure={failure} onRetry={restart} />
    return isStopped ? <EmptyState title={texts.stoppedEarly} /> : <Skeleton lines={8} />
  }
  // `coverage.gaps` lists what the scan has missed. If a read has failed, `CoverageNotice` reports that, so the banner is left out.
  const problem = failure?.message ?? (stats.coverage.gaps.some(isFailedRead) ? null : stats.problem)
  // Those about the query are already shown below the search box.
  const fields = [target.field, target.by ?? ''].map(normalizeField)
  const versionHints = stats.explanation.hints.filter(hint => isSchemaHint(hint) && fields.includes(hint.subject))
  const notes = [...(barFilters.length > 0 ? [texts.barFilters(barFilters.map(filterText))] : []), ...listNotes(stats)]
  // Narrows the message list to a bar of the time chart. The first and last bar may reach beyond the current range, so they are clamped.
  const narrowRange = (fromMs: number, untilMs: number) =>
    reading.chooseRange({
      ...reading.choice,
      kind: 'between',
      timestampMs: Math.max(fromMs, context.start.kind === 'time' ? context.start.timestampMs : 0),
      untilMs: Math.min(untilMs, context.untilMs ?? untilMs),
    })
  return (
    <>
      {problem !== null && <Banner tone="bad">{texts.incomplete(problem)}</Banner>}
      <CoverageNotice connection={context.connection} coverage={stats.coverage} result={stats} onRetry={restart} />
      {isStopped && <Banner tone="warn">{texts.stopped}</Banner>}
      {selection.lacksLiveRows === true && <Banner tone="warn">{texts.lacksLiveRows}</Banner>}
      {run.isOutdated && selection.lacksLiveRows !== true && (
        <Banner tone="info" actions={<Button onClick={restart}>{texts.refresh}</Button>}>
          {texts.outdated}
        </Banner>
      )}
      {stats.fieldHints?.map(hint => {
        const correctedTarget = applyHint(target, hint)
        const fixButton = correctedTarget && <Button onClick={() => onTarget(correctedTarget)}>{texts.useSuggestion}</Button>
        return (
          <Banner key={hint.message} tone="warn" actions={fixButton}>
            {hint.message}
          </Banner>
        )
      })}
      <div className={styles.content} role="tabpanel" aria-label={statsViews[target.view]} tabIndex={0}>
        <div className={styles.overview}>
          <div className={styles.counts}>
            {listCounts(stats).map(({ name, text, isEstimate }) => (
              <Figure key={name} label={name} value={isEstimate === true ? `≈ ${text}` : text} />
            ))}
          </div>
          {versionHints.map(hint => (
            <p key={hint.subject} className="warn">
              {hint.message}
            </p>
          ))}
          {target.view === 'summary' && <OverTime stats={stats} onChoose={narrowRange} />}
        </div>
        {stats.recordsMatched === 0 && stats.state === 'done' && <p className="muted">{texts.noRecords}</p>}
        {stats.recordsMatched > 0 && (
          <div className={styles.overview}>
            {target.view === 'top' && stats.grouping && (
              <GroupTopValues stats={stats} grouping={stats.grouping} searching={searching} />
            )}
            {target.view === 'top' && !stats.grouping && <TopValues stats={stats} searching={searching} />}
            {target.view === 'summary' && stats.grouping && <Groups grouping={stats.grouping} searching={searching} />}
            {target.view === 'summary' && stats.grouping && <h3>{texts.allGroups}</h3>}
            {target.view === 'summary' && <NumericSummary stats={stats} />}
          </div>
        )}
        {notes.length > 0 && (
          <div className={styles.notes}>
            {notes.map(note => (
              <p key={note}>{note}</p>
            ))}
          </div>
        )}
      </div>
    </>
  )
}

function NumericSummary({ stats }: { readonly stats: FieldStats }) {
  const zone = useTimeZone()
  const figures = listFigures(stats, ms => formatTime(ms, zone))
  if (figures.length === 0) return <p className="muted">{texts.noNumbers}</p>
  return <Facts facts={figures.map(({ name, text, isEstimate }) => [name, isEstimate === true ? `≈ ${text}` : text])} />
}

function Footer({ messages: { selection }, target, run }: StatsPanelProps) {
  const { stats, isRunning, filter } = run
  const { groups } = useShownGroups(stats?.grouping, target.view)
  const range = rangeText(selection.context, useTimeZone())
  const scopeText = texts.scope(selection.after === undefined ? range : texts.sinceClear, filter && filterText(filter))
  const recordsReadText = isRunning && stats?.recordsRead === 0 ? undefined : stats && describeRecordsRead(stats)
  return (
    <div className={styles.foot}>
      {isRunning && <ProgressBar name={texts.progress} share={stats?.progress ?? null} className={styles.progress} />}
      <span className="cut grow" title={[recordsReadText, scopeText].filter(Boolean).join('\n')}>
        {recordsReadText ?? (isRunning && texts.starting)}
      </span>
      {isRunning && <Button onClick={run.stop}>{texts.stop}</Button>}
      {!isRunning && (
        <IconButton label={texts.refresh} onClick={run.restart}>
          <RotateCw aria-hidden />
        </IconButton>
      )}
      {stats !== undefined && stats.top.length > 0 && (
        <IconButton label={texts.copy} onClick={() => copyCsv(listShownRows(stats, groups, target.view))}>
          <Copy aria-hidden />
        </IconButton>
      )}
    </div>
  )
}

type CsvRows = readonly (readonly (string | number)[])[]

function copyCsv(rows: CsvRows): void {
  void copyText(rows.map(cells => cells.map(csvCell).join(',')).join('\r\n'), texts.copied(rows.length - 1))
}

/** `maxError` is above 0 if the count is not exact. */
const formatTopCount = ({ count, maxError }: TopValue) => (maxError > 0 ? `at least ${count}` : count)

function listShownRows(
  { field, top, types, grouping }: FieldStats,
  groups: readonly GroupStats[],
  view: StatsTarget['view'],
): CsvRows {
  const toCells = (topValue: TopValue) => [formatFieldValue(topValue, types), formatTopCount(topValue)]
  if (grouping === undefined) return [[field, 'count'], ...top.map(toCells)]
  if (view === 'summary') return listGroupRows(groups, grouping)
  const rows = groups.flatMap(group => group.top.map(topValue => [formatGroup(group, grouping), ...toCells(topValue)]))
  return [[grouping.by, field, 'count'], ...rows]
}

function listGroupRows(groups: readonly GroupStats[], grouping: Grouping): CsvRows {
  const figureNames = [...new Set(groups.flatMap(it => listGroupFigures(it)).map(({ name }) => name))]
  const rows = groups.map(group => {
    const figures = new Map(listGroupFigures(group).map(it => [it.name, `${it.isEstimate === true ? '≈' : ''}${it.text}`]))
    return [formatGroup(group, grouping), ...figureNames.map(name => figures.get(name)?.replaceAll(',', '') ?? '')]
  })
  return [[grouping.by, ...figureNames], ...rows]
}
