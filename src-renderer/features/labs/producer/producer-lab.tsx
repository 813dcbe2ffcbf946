// The producer lab, an interactive lesson. An animated diagram (the `Scene`) shows records passing through a real producer, and the user
// changes the producer's settings to see their effect. The user can also "follow" one record, step by step, from `send` to the broker.
import { Footprints } from 'lucide-react'
import { type CSSProperties, memo, type ReactNode, useId } from 'react'
import { PageHead } from '../../../common/monitoring/headline.tsx'
import { Button } from '../../../widgets/controls/button.tsx'
import { Section, Shelf, Stack } from '../../../widgets/layout/layout.tsx'
import { Segmented } from '../../../widgets/controls/segmented.tsx'
import { LabBar, type InteractiveLab } from '../lab-bar.tsx'
import { LatencyChart, PresetComparison, FiguresRow } from './metrics.tsx'
import { FollowPanel } from './follow-panel.tsx'
import { listFollowSteps, type RecordFollowing, followRecord, useRecordFollowing } from './use-following.ts'
import { runAgain, useRunState } from './run-state.ts'
import { Scene, type Spotlight } from './scene.tsx'
import {
  type Preset,
  findPreset,
  presets,
  type ProducerLabInput,
  type SliderName,
  sliderSteps,
  nearestStepIndex,
} from './settings.ts'
import styles from './producer-lab.module.css'
import { texts } from './texts.ts'
import { changeSettings, useRun } from './use-run.ts'

/** Shows a real producer sending to a real topic, and the effect of its settings. */
function ProducerLab() {
  // Keeps the lab's producer running while the page is shown.
  useRun()
  const following = useRecordFollowing()
  const latestUpdate = useRunState(state => state.item)
  return (
    <>
      <Toolbar />
      <Stack>
        <ThroughputHeadline />
        <div className={styles.stage}>
          <Scene item={latestUpdate} spotlight={findSpotlight(following)} />
          <Notice />
        </div>
        {!following.isOpen && <FiguresRow />}
        <Shelf>{following.isOpen ? <FollowPanel /> : <SettingsPanel />}</Shelf>
      </Stack>
    </>
  )
}

/** The lab's icon: records collecting in batches, which go to the brokers. */
const drawing = (
  <g fill="var(--written)">
    <path d="M0 15h6v6H0zM9 15h6v6H9zM22 3h16v6H22zM22 15h12v6H22zM22 27h8v6h-8z" />
    <path d="M50 3h14v6H50zM50 15h14v6H50zM50 27h14v6H50z" opacity={0.45} />
  </g>
)

export const producerLab: InteractiveLab = {
  name: 'producer',
  title: texts.title,
  answers: texts.answers,
  drawing,
  content: ProducerLab,
}

/** The controls and the charts of their effect. Memoized, because the scene updates ten times a second. */
const SettingsPanel = memo(() => (
  <div className={styles.below}>
    <Section title={texts.change}>
      <Controls />
    </Section>
    <div className={styles.effects}>
      <LatencyChart />
      <PresetComparison />
    </div>
  </div>
))

/** Shows the current throughput and latency, or the lab's question until they have been measured. */
function ThroughputHeadline() {
  const figures = useRunState(state => state.history.at(-1)?.figures)
  const activePreset = useRunState(state => findPreset(state.settings))
  const note = activePreset === undefined ? texts.ownSettings : describePreset(activePreset).description
  if (figures === undefined || figures.latencyMs === null)
    return <PageHead tone="muted" isTitle isOneLine main={texts.answers} rest="" note={note} />
  const main = texts.carries(figures.requestsPerSecond, figures.recordsPerSecond)
  return (
    <PageHead
      tone="muted"
      isTitle
      isOneLine
      isLive={false}
      main={main}
      rest={texts.takes(figures.latencyMs.median)}
      note={note}
    />
  )
}

function describePreset(preset: Preset) {
  const [label, description] = texts.situations[preset]
  return { label, description }
}

/** Returns what the scene highlights: the stage that the followed record is in, and its partition once it has one. */
function findSpotlight({ record, step }: RecordFollowing): Spotlight | undefined {
  const stage = record === undefined ? undefined : listFollowSteps(record)[step]?.stage
  return stage === undefined ? undefined : { stage, partition: record?.placed?.partition }
}

function Toolbar() {
  const settings = useRunState(state => state.settings)
  const isRunning = useRunState(state => state.phase === 'running')
  const isFollowing = useRecordFollowing(state => state.isOpen)
  const activePreset = findPreset(settings)
  return (
    <LabBar breadcrumb={texts.title}>
      <Segmented
        label={texts.situations.label}
        value={activePreset}
        options={(Object.keys(presets) as Preset[]).map(value => ({ value, label: describePreset(value).label }))}
        onChange={name => changeSettings(presets[name])}
      />
      {!isFollowing && (
        <Button tone="primary" disabled={!isRunning} onClick={() => void followRecord()}>
          <Footprints aria-hidden />
          {texts.follow}
        </Button>
      )}
    </LabBar>
  )
}

/** A message over the scene while the lab is starting, has ended, or is blocked by a full buffer. */
function Notice() {
  const phase = useRunState(state => state.phase)
  const reason = useRunState(state => state.reason)
  const isHeldBack = useRunState(state => state.item?.figures.isHeldBack === true)
  if (phase === 'running') return isHeldBack ? <p className={styles.heldBack}>{texts.heldBack}</p> : null
  return (
    <div className={styles.notice} role="status">
      <b>{texts[phase]}</b>
      {phase === 'ended' && (
        <>
          <span>{reason}</span>
          <Button tone="primary" onClick={runAgain}>
            {texts.again}
          </Button>
        </>
      )}
    </div>
  )
}

/** The controls for the workload and the producer config. */
const Controls = () => (
  <div className={styles.controls}>
    <fieldset className={styles.group} aria-label={texts.controls.program}>
      <Slider name="recordsPerSecond" />
      <Slider name="recordBytes" />
      <Choice name="keys" />
    </fieldset>
    <fieldset className={styles.group} aria-label={texts.controls.producer}>
      <Slider name="batchSize" />
      <Slider name="lingerMs" />
      <Choice name="compression" />
      <Slider name="inFlightMax" />
      <Choice name="acks" />
      <Idempotence />
      <Slider name="answerDelayMs" />
      <Choice name="partitioner" />
    </fieldset>
  </div>
)

type ControlName = SliderName | ChoiceName | 'isIdempotent'

/** Wraps an input with its title, its current value and an explanation. `id` is the id of the input, if it needs a `label` element. */
function Control(props: {
  readonly name: ControlName
  readonly id?: string
  readonly value?: string
  readonly children: ReactNode
}) {
  const [title, note] = texts.controls[props.name]
  return (
    <div className={styles.control}>
      <div className={styles.controlHead}>
        {props.id === undefined ? <span>{title}</span> : <label htmlFor={props.id}>{title}</label>}
        <span>{props.value}</span>
      </div>
      {props.children}
      <div className={styles.controlNote}>{note}</div>
    </div>
  )
}

function Slider({ name }: { readonly name: SliderName }) {
  const id = useId()
  const value = useRunState(state => state.settings[name])
  const steps: readonly number[] = sliderSteps[name]
  const text = texts.values[name](value)
  return (
    <Control name={name} id={id} value={text}>
      <input
        id={id}
        type="range"
        min={0}
        max={steps.length - 1}
        value={nearestStepIndex(steps, value)}
        style={{ '--share': `${(nearestStepIndex(steps, value) / (steps.length - 1)) * 100}%` } as CSSProperties}
        aria-valuetext={text}
        onChange={event => changeSettings({ [name]: steps[Number(event.target.value)] as number })}
      />
    </Control>
  )
}

type ChoiceName = 'keys' | 'compression' | 'acks' | 'partitioner'

function Choice<N extends ChoiceName>({ name }: { readonly name: N }) {
  const value = useRunState(state => state.settings[name])
  const [title] = texts.controls[name]
  const options = Object.entries(texts.choices[name]).map(([option, label]) => ({
    value: option as ProducerLabInput[N],
    label,
  }))
  return (
    <Control name={name}>
      <Segmented label={title} value={value} options={options} onChange={next => changeSettings({ [name]: next })} />
    </Control>
  )
}

/** Idempotence requires `acks=all`. */
function Idempotence() {
  const isOn = useRunState(state => state.settings.isIdempotent)
  const canBeOn = useRunState(state => state.settings.acks === 'all')
  const [title] = texts.controls.isIdempotent
  const { isIdempotent: words } = texts.choices
  return (
    <Control name="isIdempotent" value={canBeOn ? '' : texts.controls.needsAll}>
      <Segmented
        label={title}
        value={String(isOn && canBeOn)}
        options={[
          { value: 'true', label: words.true },
          { value: 'false', label: words.false },
        ]}
        disabled={!canBeOn}
        onChange={next => changeSettings({ isIdempotent: next === 'true' })}
      />
    </Control>
  )
}
