// The proxy is a local address that forwards Kafka requests to an external cluster. Applications that connect through it can be observed
// like those on the local cluster. This file has the UI pieces that show its state, and start or stop it.
import type { ProxyView } from '../../../src-main/contract/views/proxy.ts'
import { bridge } from '../../bridge/bridge.ts'
import { useLatest } from '../../bridge/use-stream.ts'
import { Button } from '../../widgets/controls/button.tsx'
import { EmptyState, FailureText } from '../../widgets/display/states.tsx'
import { useAction } from '../../widgets/use-action.ts'

/** The connection's proxy: null if it is not running, undefined while loading. */
export function useProxy(connection: string): ProxyView | null | undefined {
  // This stream takes no input, and lists all running proxies.
  const proxies = useLatest('proxy.watch', undefined).data
  return proxies && (proxies.find(it => it.connection === connection) ?? null)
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

/** Shown in place of a page about an external cluster's clients while the proxy is not running. */
export const NeedsProxy = ({ connection }: { readonly connection: string }) => (
  <EmptyState title="This page needs the proxy" actions={<ProxyButton connection={connection} isOn={false} />}>
    Start the proxy and point your application at its address. Any program on this computer can then use this connection’s
    permissions.
  </EmptyState>
)
