import { useState } from 'react'
import { useConnection } from '../common/cluster/connections.ts'
import { useFaults } from '../common/faults/fault-state.ts'
import { ScenarioDialog } from '../features/scenarios/scenario-dialog.tsx'
import { RunTools, ScenarioRun } from '../features/scenarios/scenario-run.tsx'
import { texts } from '../features/scenarios/texts.ts'
import { usePageAction } from '../navigation/page-actions.ts'
import { Button } from '../widgets/button.tsx'
import { Bar, Grow, Page, Stack } from '../widgets/layout.tsx'
import { EmptyState } from '../widgets/states.tsx'

/** Shows the current or last scenario run, and lets the user start another. */
export function ScenariosPage({ connection }: { readonly connection: string }) {
  const { run: lastRun } = useFaults(connection)
  const [isChoosing, setChoosing] = useState(false)
  const [isRunClosed, setRunClosed] = useState(false)
  if (isRunClosed && lastRun?.phase !== 'ended') setRunClosed(false)
  const run = isRunClosed ? undefined : lastRun
  usePageAction({ kind: 'scenarios', connection }, 'choose-scenario', () => setChoosing(true))
  if (useConnection(connection)?.kind !== 'local') return <EmptyState title="Scenarios run only on the local cluster" />
  const actions = (
    <>
      <Button tone="primary" onClick={() => setChoosing(true)}>
        Choose a scenario…
      </Button>
      {isRunClosed && <Button onClick={() => setRunClosed(false)}>{texts.last}</Button>}
    </>
  )
  return (
    <Page label={texts.choose}>
      {run === undefined ? (
        <EmptyState title="No scenario is running" actions={actions}>
          A scenario injects faults on a schedule, and checks how your applications handle them.
        </EmptyState>
      ) : (
        <>
          <Bar isOpen>
            <span className="muted cut">{texts.named(run.title)}</span>
            <Grow />
            <RunTools run={run} onClose={() => setRunClosed(true)} />
          </Bar>
          <Stack>
            <ScenarioRun run={run} />
          </Stack>
        </>
      )}
      {isChoosing && <ScenarioDialog onClose={() => setChoosing(false)} />}
    </Page>
  )
}
