import { Check, CircleDashed, CircleQuestionMark, Undo2, X } from 'lucide-react'
import { create } from 'zustand'
import type { ExpectationView, Explanation, ScenarioRunView } from '../../../src-main/contract/views/scenarios.ts'
import { bridge } from '../../bridge/bridge.ts'
import { downloadText, fileNameOf } from '../../common/files/file-transfer.ts'
import { stopScenario } from '../../common/faults/fault-state.ts'
import { PageHead } from '../../common/monitoring/headline.tsx'
import { Button } from '../../widgets/controls/button.tsx'
import { Section } from '../../widgets/layout/layout.tsx'
import { FailureText } from '../../widgets/display/states.tsx'
import { useAction } from '../../widgets/use-action.ts'
import { scenarioChartData } from '../../common/faults/fault-bands.ts'
import { FaultPanel, PanelList } from '../../common/faults/fault-chart.tsx'
import styles from './scenarios.module.css'
import { texts } from './texts.ts'

type Scenario = { readonly name: string } | { readonly text: string }

/** The text of the last scenario file that was run from this window, for running it again. */
const useOwnText = create<{ readonly text?: string }>(() => ({}))

export async function runScenario(scenario: Scenario): Promise<void> {
  await bridge.call('scenarios.run', scenario)
  if ('text' in scenario) useOwnText.setState(scenario)
}

export function ScenarioRunButtons({ run, onClose }: { readonly run: ScenarioRunView; readonly onClose: () => void }) {
  const { name, title, phase, report } = run
  const text = useOwnText(state => state.text)
  const again = useAction(() => runScenario(name === null ? { text: text ?? '' } : { name }))
  if (phase !== 'ended')
    return (
      <Button tone="primary" onClick={stopScenario}>
        {texts.stop}
      </Button>
    )
  return (
    <>
      {again.failure !== undefined && <FailureText failure={again.failure} />}
      <Button tone="quiet" onClick={onClose}>
        {texts.close}
      </Button>
      {report !== null && (
        <Button onClick={() => downloadText(fileNameOf(name ?? title, 'report', 'md'), report, 'text/markdown')}>
          {texts.save}
        </Button>
      )}
      <Button
        tone="primary"
        disabledReason={name === null && text === undefined ? texts.notKept : undefined}
        onClick={() => void again.run()}
      >
        <Undo2 size={14} aria-hidden />
        {texts.again}
      </Button>
    </>
  )
}

/** Shows a running or finished scenario. */
export const ScenarioRunPanel = ({ run }: { readonly run: ScenarioRunView }) => (
  <>
    <PageHead tone="muted" main={run.headline.first} rest={run.headline.second} isLive={run.phase === 'ended'} />
    <FaultPanel data={scenarioChartData(run)}>
      <Section title={texts.expected}>
        <PanelList>
          {run.expectations.map((expectation, at) => (
            // oxlint-disable-next-line react/no-array-index-key -- two may have the same title, and none moves
            <Expectation key={at} {...expectation} />
          ))}
        </PanelList>
      </Section>
      {run.outcome === 'missed' && run.careful !== '' && (
        <Section title={texts.correct}>
          <p className={styles.prose}>{run.careful}</p>
        </Section>
      )}
    </FaultPanel>
  </>
)

const marks = {
  waiting: [CircleDashed, 'accent'],
  met: [Check, 'good'],
  missed: [X, 'bad'],
  unknown: [CircleQuestionMark, 'muted'],
} as const

function Expectation({ title, state, evidence, work = [], explanation }: ExpectationView) {
  const [Icon, tone] = marks[state]
  return (
    <li>
      <Icon className={tone} role="img" aria-label={texts.states[state]} />
      <div>
        <b>{title}</b>
        <p className={state === 'missed' ? 'bad' : 'muted'}>{evidence}</p>
        <div className="muted">
          <Lines lines={work.map(it => `${texts.work(it.before, it.after)} ${it.fault}`)} />
        </div>
        {explanation !== undefined && <FailureExplanation {...explanation} />}
      </div>
    </li>
  )
}

const FailureExplanation = ({ records, cause, fix }: Explanation) => (
  <div className={styles.explanation}>
    <p>
      <b>{texts.cause}:</b> {cause}
    </p>
    <p>
      <b>{texts.fix}:</b> {fix}
    </p>
    {records.map(({ position, events }, at) => (
      // oxlint-disable-next-line react/no-array-index-key -- two may have the same position, and none moves
      <details key={at} open={at === 0}>
        <summary>{position}</summary>
        <Lines lines={events} />
      </details>
    ))}
  </div>
)

export const Lines = ({ lines }: { readonly lines: readonly string[] }) => <p className={styles.lines}>{lines.join('\n')}</p>
