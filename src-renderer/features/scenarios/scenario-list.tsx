import { type ReactNode, useState } from 'react'
import type { ScenarioPlan, ScenarioProblem, ShippedScenarioView } from '../../../src-main/contract/views/scenarios.ts'
import { bridge } from '../../bridge/bridge.ts'
import { useCall } from '../../bridge/use-call.ts'
import { FileButton } from '../../common/files/file-button.tsx'
import { Button } from '../../widgets/controls/button.tsx'
import { CodeBlock } from '../../widgets/display/code-block.tsx'
import { Bar, Grow } from '../../widgets/layout/layout.tsx'
import { FailureText } from '../../widgets/display/states.tsx'
import { useAction } from '../../widgets/use-action.ts'
import styles from './scenarios.module.css'
import { Lines, runScenario } from './scenario-run.tsx'
import { texts } from './texts.ts'

/** The contract's limit for the text of a scenario. */
const textMax = 100_000

interface Choice extends Partial<Pick<ShippedScenarioView, 'guarantee' | 'catches'>> {
  /** Null for a file that the user opened. */
  readonly name: string | null
  readonly title: string
  readonly about: string
  readonly text: string
  readonly problems?: readonly ScenarioProblem[]
}

async function readScenarioFile(file: File): Promise<Choice> {
  if (file.size > textMax) throw new Error(texts.tooLarge)
  const text = await file.text()
  return { name: null, title: file.name, about: '', text, problems: await bridge.call('scenarios.check', { text }) }
}

function scenarioRequest(choice: Choice | undefined) {
  if (choice === undefined || (choice.problems ?? []).length > 0) return null
  return choice.name === null ? { text: choice.text } : { name: choice.name }
}

/** Lets the user pick a built-in scenario or open a file, preview it and run it. `children` are further buttons. */
export function ScenarioList({ children }: { readonly children: ReactNode }) {
  const shipped = useCall('scenarios.list', undefined)
  const [own, setOwn] = useState<Choice>()
  const [name, setName] = useState<string | null>()
  const choices: readonly Choice[] = [...(shipped.data ?? []), ...(own === undefined ? [] : [own])]
  const chosen = choices.find(choice => choice.name === name) ?? choices[0]
  const action = useAction((act: () => Promise<void>) => act())
  const open = async (file: File) => {
    setOwn(await readScenarioFile(file))
    setName(null)
  }
  const request = scenarioRequest(chosen)
  const plan = useCall('scenarios.plan', request, { refreshMs: 2_000 })
  const canRun = request !== null && plan.data?.obstacle === null
  const run = async () => {
    if (canRun) await runScenario(request)
  }
  const failure = action.failure ?? shipped.failure ?? plan.failure
  return (
    <>
      <Bar>
        <span className="muted cut" title={texts.note}>
          {texts.note}
        </span>
        <Grow />
        {children}
        <FileButton label={texts.file} accept=".yaml,.yml" onFile={file => void action.run(() => open(file))}>
          {texts.open}
        </FileButton>
        <Button tone="primary" disabled={!canRun} onClick={() => void action.run(run)}>
          {texts.run}
        </Button>
      </Bar>
      {failure !== undefined && (
        <div className={styles.failure}>
          <FailureText failure={failure} />
        </div>
      )}
      <div className={styles.scenarios}>
        <div role="radiogroup" aria-label={texts.choose}>
          {choices.map(choice => (
            <label key={choice.name}>
              <input type="radio" name="scenario" checked={choice === chosen} onChange={() => setName(choice.name)} />
              {choice.title}
            </label>
          ))}
        </div>
        {chosen !== undefined && <Chosen key={chosen.name} {...chosen} plan={plan.data} />}
      </div>
    </>
  )
}

const Chosen = ({
  title,
  about,
  guarantee,
  catches = [],
  text,
  problems = [],
  plan,
}: Choice & { readonly plan: ScenarioPlan | undefined }) => (
  <div>
    <h2>{title}</h2>
    {about !== '' && <p className={styles.prose}>{about}</p>}
    <Details title={texts.guarantee} lines={guarantee === undefined ? [] : [guarantee]} />
    <Details title={texts.catches} lines={catches} />
    <Details title={texts.faults} lines={plan?.faults ?? []} />
    <Details title={texts.expected} lines={plan?.expectations ?? []} />
    {plan !== undefined && <Plan {...plan} />}
    {problems.map(({ line, message }) => (
      <p key={`${line} ${message}`} role="alert" className={styles.problem}>
        <span className="bad">
          <b>{texts.line(line)}</b> {message}
        </span>
        <code className="mono">{text.split('\n')[line - 1]}</code>
      </p>
    ))}
    <details>
      <summary>{texts.source}</summary>
      <CodeBlock label={title} code={text} language="yaml" />
    </details>
  </div>
)

const Details = ({ title, lines }: { readonly title: string; readonly lines: readonly string[] }) =>
  lines.length > 0 && (
    <section aria-label={title} className={styles.problem}>
      <b>{title}</b>
      <Lines lines={lines} />
    </section>
  )

const Plan = ({ obstacle, steps, doubts }: ScenarioPlan) => (
  <section aria-label={texts.plan} className={styles.problem}>
    <b>{texts.plan}</b>
    <p className={obstacle === null ? undefined : 'bad'}>{obstacle ?? steps.join(' ')}</p>
    {doubts.length > 0 && <p className="warn">{[...doubts, texts.doubted].join(' ')}</p>}
  </section>
)
