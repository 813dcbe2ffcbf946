import type { ReactNode } from 'react'
import { practiceConnectionPrefix } from '../../../src-main/contract/limits.ts'
import { useStream } from '../../bridge/use-stream.ts'
import { useConnections } from '../../common/cluster/connections.ts'
import type { Route } from '../../navigation/pages.ts'
import { closeTabsOf, openPage, useTabs } from '../../navigation/tabs.ts'
import { Button } from '../../widgets/controls/button.tsx'
import { EmptyState } from '../../widgets/display/states.tsx'
import { texts } from './texts.ts'

const usePracticeId = (): string | undefined => useConnections(state => state.connections.find(it => it.kind === 'practice')?.id)

/** Keeps the practice cluster running while a lab's tab is open, even if that is hidden behind the pages of its records. */
export function PracticeKeepAlive() {
  const hasLab = useTabs(({ tabs }) => tabs.some(({ route }) => route.kind === 'labs' && route.lab !== undefined))
  const isRunning = usePracticeId() !== undefined
  useStream('labs.cluster', hasLab && isRunning ? {} : null, () => undefined)
  return null
}

/** Replaces a page of a practice cluster that no longer exists with the reason. */
export function PracticeGate({ route, children }: { readonly route: Route; readonly children: ReactNode }) {
  const connection = 'connection' in route ? route.connection : ''
  const current = usePracticeId()
  if (!connection.startsWith(practiceConnectionPrefix) || connection === current) return children
  const leave = () => {
    closeTabsOf(connection)
    openPage(useTabs.getState().tabs.find(tab => tab.route.kind === 'labs')?.route ?? { kind: 'labs' })
  }
  return (
    <EmptyState
      title={current === undefined ? texts.gone.closed : texts.gone.renewed}
      actions={<Button onClick={leave}>{texts.gone.back}</Button>}
    >
      {texts.gone.detail}
    </EmptyState>
  )
}
