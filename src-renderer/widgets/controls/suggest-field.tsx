import { useMemo, useState } from 'react'
import { Popover } from 'radix-ui'
import { classes } from '../classes.ts'
import styles from './controls.module.css'
import { TextField, type TextFieldProps } from './fields.tsx'
import { OptionList, useListbox } from './option-list.tsx'
import { estimatePopupWidth, filterOptions, toOption } from './search-options.ts'
import { texts } from '../texts.ts'

interface SuggestFieldProps extends TextFieldProps {
  readonly suggestions: readonly string[]
}

const keepFocus = (event: Event) => event.preventDefault()

/** A text field that accepts any text, and suggests the names that contain it. Typing, a click or ↓ shows them. */
export function SuggestField({ suggestions, ...fieldProps }: SuggestFieldProps) {
  const { value, onChange } = fieldProps
  const [isOpen, setOpen] = useState(false)
  const options = useMemo(() => {
    const matchingOptions = isOpen ? filterOptions(suggestions.map(toOption), value) : []
    const onlyRepeatsValue = matchingOptions.length === 1 && matchingOptions[0]?.value === value
    return onlyRepeatsValue ? [] : matchingOptions
  }, [isOpen, suggestions, value])
  const change = (text: string, { staysOpen }: { readonly staysOpen: boolean }) => {
    onChange(text)
    setOpen(staysOpen)
    listbox.activate(undefined)
  }
  const listbox = useListbox({ options, onChoose: name => change(name, { staysOpen: false }), allowsFreeText: true })
  return (
    <Popover.Root open={options.length > 0} onOpenChange={setOpen}>
      <Popover.Anchor asChild>
        <TextField
          {...fieldProps}
          // A password field must not have the role of a combobox.
          {...(fieldProps.type === 'password' ? {} : listbox.inputProps)}
          onChange={text => change(text, { staysOpen: true })}
          onClick={() => setOpen(true)}
          onKeyDown={event => {
            listbox.inputProps.onKeyDown(event)
            if (event.key === 'ArrowDown') setOpen(true)
            if (event.key === 'Enter') setOpen(false)
          }}
          onBlur={event => {
            setOpen(false)
            fieldProps.onBlur?.(event)
          }}
        />
      </Popover.Anchor>
      <Popover.Portal>
        <Popover.Content
          role="presentation"
          className={classes(styles.popup, styles.searchPopup, styles.suggestions)}
          align="start"
          style={{ minWidth: estimatePopupWidth(options) }}
          sideOffset={4}
          collisionPadding={8}
          onOpenAutoFocus={keepFocus}
          onCloseAutoFocus={keepFocus}
        >
          <OptionList key={value} label={texts.picker.suggestions} listbox={listbox} />
        </Popover.Content>
      </Popover.Portal>
    </Popover.Root>
  )
}
