// Electron's preload script. It passes a message port to the page, which has no other way to reach the main process. The port is
// requested after the page has loaded and its modules have run, so every reload gets a new one.
// It also forwards the commands of the native menu, which controls the page the way a user does: with key presses and URLs.
import { ipcRenderer } from 'electron'
import { portGreeting } from '../contract/messages.ts'
import { pressKey, showPage } from './to-page.ts'

// This file is compiled without the DOM's types, so it declares the few that it uses.
declare const window: {
  addEventListener(event: 'load', listener: () => void): void
  postMessage(message: unknown, targetOrigin: string, transfer: readonly unknown[]): void
  dispatchEvent(event: unknown): void
  readonly location: { hash: string }
}
declare const KeyboardEvent: new (type: string, options: { readonly key: string; readonly ctrlKey: boolean }) => unknown

// `portGreeting` names both the request for a port and the message that carries it.
ipcRenderer.on(portGreeting, event => window.postMessage(portGreeting, '*', event.ports))
ipcRenderer.on(pressKey, (_event, key: string, hasModifier: boolean) =>
  window.dispatchEvent(new KeyboardEvent('keydown', { key, ctrlKey: hasModifier })),
)
ipcRenderer.on(showPage, (_event, hash: string) => {
  window.location.hash = hash
})
window.addEventListener('load', () => ipcRenderer.send(portGreeting))
