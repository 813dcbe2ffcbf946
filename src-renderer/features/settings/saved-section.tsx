import { useState } from 'react'
import { bridge } from '../../bridge/bridge.ts'
import { isDesktop } from '../../bridge/port.ts'
import { useLatest } from '../../bridge/use-stream.ts'
import { Button } from '../../widgets/controls/button.tsx'
import { TextField } from '../../widgets/controls/fields.tsx'
import { Banner, FailureText } from '../../widgets/display/states.tsx'
import { useAction } from '../../widgets/use-action.ts'
import { SettingRow, SettingsSection } from './setting-row.tsx'
import styles from './settings.module.css'
import { texts } from './texts.ts'

const words = texts.saved

/** Chooses the file that holds the saved records and views. */
export function SavedSection() {
  const { data, failure } = useLatest('saved.watch', undefined)
  const problem = data?.problem ?? failure?.message
  const chosen = data?.isChosen === true ? data.path : null
  const content = data?.problem === null ? words.content(data.records.length, data.views.length, data.path) : undefined
  return (
    <SettingsSection title={words.title}>
      <SettingRow name={words.fileTitle} note={words.note} />
      <FileField key={chosen} chosen={chosen} />
      {problem === undefined ? <p className={`muted ${styles.problem}`}>{content}</p> : <Banner tone="warn">{problem}</Banner>}
      {data?.warnings.map(({ message }) => (
        <Banner key={message} tone="warn">
          {words.warning(message)}
        </Banner>
      ))}
    </SettingsSection>
  )
}

function FileField({ chosen }: { readonly chosen: string | null }) {
  const [text, setText] = useState(chosen ?? '')
  const entered = text.trim() === '' ? null : text.trim()
  const { run, failure, clearFailure } = useAction((path: string | null, create: boolean) =>
    bridge.call('saved.useFile', { path, create }),
  )
  const chooseFolder = useAction(async () => {
    const folder = await bridge.call('app.chooseFolder', undefined)
    if (folder === null) return
    setText(folder)
    await run(folder, false)
  })
  return (
    <>
      <form
        className={styles.form}
        onSubmit={event => {
          event.preventDefault()
          void run(entered, false)
        }}
      >
        <TextField
          label={words.file}
          hideLabel
          mono
          value={text}
          onChange={next => {
            setText(next)
            clearFailure()
          }}
          placeholder={words.placeholder}
        />
        {isDesktop() && <Button onClick={() => void chooseFolder.run()}>{words.choose}</Button>}
        <Button submits disabledReason={entered === chosen ? words.inUse : undefined}>
          {words.use}
        </Button>
        {chosen !== null && <Button onClick={() => void run(null, false)}>{words.toDefault}</Button>}
      </form>
      {failure !== undefined && (
        <div className={styles.form}>
          <FailureText failure={failure} />
          {failure.code === 'NOT_FOUND' && <Button onClick={() => void run(entered, true)}>{words.create}</Button>}
        </div>
      )}
    </>
  )
}
