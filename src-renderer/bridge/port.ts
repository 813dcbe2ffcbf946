// Connects the UI to the main process. The desktop app uses a MessagePort. A browser uses a WebSocket, and authenticates with the token
// from the URL that the server printed at startup.
import { portGreeting, webSocketProtocol, type ToMain, type ToWindow } from '../../src-main/contract/messages.ts'
import { decodeMessage, encodeMessage } from '../../src-main/contract/wire-format.ts'
import { offerToken, takeToken, requestTokenFromOtherTabs } from './token.ts'

/** A connection to the main process. The listener gets all messages in order, and one call of `onClose`. */
export interface MainPort {
  send(message: ToMain): void
  close(): void
}
export interface PortListener {
  onMessage(message: ToWindow): void
  onClose(): void
}

const desktopHost = 'brokerbench.invalid'

export const isDesktop = (): boolean => location.host === desktopHost

/** Waits for the MessagePort that Electron's preload script posts once the page has loaded. So this must be called before then. */
export function desktopPort(listener: PortListener): Promise<MainPort> {
  return new Promise(resolve => {
    const onGreeting = (event: MessageEvent) => {
      if (event.source !== window || event.data !== portGreeting) return
      window.removeEventListener('message', onGreeting)
      const [port] = event.ports
      if (port !== undefined) resolve(wrapMessagePort(port, listener))
    }
    window.addEventListener('message', onGreeting)
  })
}

function wrapMessagePort(port: MessagePort, listener: PortListener): MainPort {
  port.addEventListener('message', event => listener.onMessage(event.data as ToWindow))
  port.addEventListener('close', () => listener.onClose())
  port.start()
  return { send: message => port.postMessage(message), close: () => port.close() }
}

/** The server is running, but this browser does not have its token. */
export class TokenMissing extends Error {}

/**
 * Connects with this tab's token, and if that fails, with one from another tab. This tab has none if it was opened from a link, and an
 * outdated one if the server has been restarted.
 */
export async function browserPort(listener: PortListener): Promise<MainPort> {
  const port =
    (await openSocketPort(takeToken(), listener)) ?? (await openSocketPort(await requestTokenFromOtherTabs(), listener))
  if (port !== undefined) return port
  // A failed WebSocket gives no reason. An HTTP request shows whether the server is running.
  const response = await fetch(location.pathname, { method: 'HEAD' }).catch(() => undefined)
  throw response?.ok === true
    ? new TokenMissing('this browser does not have the token')
    : new Error('no response from this address')
}

/** Resolves to undefined if the server is unreachable or rejects the token. */
async function openSocketPort(token: string | undefined, listener: PortListener): Promise<MainPort | undefined> {
  if (token === undefined || token === '') return undefined
  const address = `${location.protocol === 'https:' ? 'wss' : 'ws'}://${location.host}/bridge`
  const socket = new WebSocket(address, [webSocketProtocol, `token.${token}`])
  socket.binaryType = 'arraybuffer'
  return await new Promise(resolve => {
    socket.addEventListener('open', () => {
      // The server has accepted the token, so other tabs may have it for as long as this socket is open.
      const stopOfferingToken = offerToken(token)
      socket.addEventListener('close', stopOfferingToken)
      socket.addEventListener('close', () => listener.onClose())
      resolve({ send: message => socket.send(encodeMessage(message)), close: () => socket.close() })
    })
    socket.addEventListener('message', event => listener.onMessage(decodeFrame(event.data)))
    socket.addEventListener('close', () => resolve(undefined))
  })
}

const decodeFrame = (data: string | ArrayBuffer): ToWindow =>
  decodeMessage(typeof data === 'string' ? data : new Uint8Array(data)) as ToWindow
