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

/** Call this before the page has loaded, because that is when the preload script posts the port. */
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

/** Tries this tab's token, then another tab's: this tab may have been opened from a link, or before the server was restarted. */
export async function browserPort(listener: PortListener): Promise<MainPort> {
  const port = (await socketPort(takeToken(), listener)) ?? (await socketPort(await requestTokenFromOtherTabs(), listener))
  if (port !== undefined) return port
  const response = await fetch(location.pathname, { method: 'HEAD' }).catch(() => undefined)
  throw response?.ok === true
    ? new TokenMissing('this browser does not have the token')
    : new Error('no response from this address')
}

/** Resolves to undefined if the server is unreachable or rejects the token. */
async function socketPort(token: string | undefined, listener: PortListener): Promise<MainPort | undefined> {
  if (token === undefined || token === '') return undefined
  const address = `${location.protocol === 'https:' ? 'wss' : 'ws'}://${location.host}/bridge`
  const socket = new WebSocket(address, [webSocketProtocol, `token.${token}`])
  socket.binaryType = 'arraybuffer'
  return await new Promise(resolve => {
    socket.addEventListener('open', () => {
      socket.addEventListener('close', offerToken(token))
      socket.addEventListener('close', () => listener.onClose())
      resolve({ send: message => socket.send(encodeMessage(message)), close: () => socket.close() })
    })
    socket.addEventListener('message', event => listener.onMessage(decodeFrame(event.data)))
    socket.addEventListener('close', () => resolve(undefined))
  })
}

const decodeFrame = (data: string | ArrayBuffer): ToWindow =>
  decodeMessage(typeof data === 'string' ? data : new Uint8Array(data)) as ToWindow
