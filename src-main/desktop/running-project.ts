import { app, dialog, shell } from 'electron'
import type { ProjectStatus } from '../startup/project-commands.ts'
import { printError } from '../base/process/process-end.ts'
import { stopProjectProcess } from '../cli/own/project/down.ts'
import { callProjectProcess } from '../cli/own/project/project-process.ts'

/** If `up` or `serve` is running the project, lets the user choose where to work. Returns whether the app may start the cluster. */
export async function takeOverProject(name: string, dataDirectory: string): Promise<boolean> {
  const status = (await callProjectProcess(dataDirectory, { name: 'project.describe' })) as ProjectStatus | undefined
  if (status === undefined) return true
  const { bootstrap, workbench } = status.fields
  // The URL comes from another process, so nothing but a page on loopback is opened.
  const loopbackUrl = /^http:\/\/127\.0\.0\.1:\d+\//.test(workbench ?? '') ? workbench : undefined
  const message = `${name} is already running at ${bootstrap}`
  printError(message)
  const buttons = [...(loopbackUrl === undefined ? [] : ['Open in Browser']), 'Restart Here', 'Cancel']
  await app.whenReady()
  const { response } = await dialog.showMessageBox({
    type: 'question',
    title: 'Brokerbench',
    message,
    detail:
      'It was started from the command line. Restarting it here keeps its topics and records, but disconnects its clients and does not keep its flags.',
    buttons,
    cancelId: buttons.length - 1,
    noLink: true,
  })
  if (buttons[response] === 'Open in Browser' && loopbackUrl !== undefined) await shell.openExternal(loopbackUrl)
  if (buttons[response] !== 'Restart Here') return false
  await stopProjectProcess(dataDirectory)
  return true
}
