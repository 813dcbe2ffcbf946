import type { ProxyView } from '../../../src-main/contract/views/proxy.ts'
import { bridge } from '../../bridge/bridge.ts'
import { useLatest } from '../../bridge/use-stream.ts'
import { Button } from '../../widgets/controls/button.tsx'
import { EmptyState, FailureText } from '../../widgets/display/states.tsx'
import { useAction } from '../../widgets/use-action.ts'

/** The connection's proxy: null if it is not running, undefined while loading. */
export function useProxy(connection: string): ProxyView | null | undefined {
  const all = useLatest('proxy.watch', undefined).data
  return all && (all.find(it => it.connection === connection) ?? null)
}

export const proxySetting = ({ bootstrap }: ProxyView): string => `bootstrap.servers=${bootstrap}`

export function ProxyButton({ connection, isOn }: { readonly connection: string; readonly isOn: boolean }) {
  const action = useAction(() => bridge.call(isOn ? 'proxy.stop' : 'proxy.start', { connection }))
  return (
    <>
      {action.failure !== undefined && <FailureText failure={action.failure} />}
      <Button disabled={action.isRunning} onClick={() => void action.run()}>
        {isOn ? 'Stop proxy' : 'Start proxy'}
      </Button>
    </>
  )
}

/** Replaces a page that can observe the clients of an external cluster only through the proxy. */
export const NeedsProxy = ({ connection }: { readonly connection: string }) => (
  <EmptyState title="This page needs the proxy" actions={<ProxyButton connection={connection} isOn={false} />}>
    Start the proxy and point your application at its address. Any program on this computer can then use this connection’s
    permissions.
  </EmptyState>
)
