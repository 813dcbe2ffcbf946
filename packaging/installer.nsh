; For the Windows installer: the command `brokerbench`, and kafka:// links.
!include WinMessages.nsh
!include WordFunc.nsh

; Windows has this folder of each user on the path. From a script, it waits until a program with a window has ended, and only then shows
; the prompt again.
!define BROKERBENCH_COMMAND "$LOCALAPPDATA\Microsoft\WindowsApps\brokerbench.cmd"
!define BROKERBENCH_APP "$INSTDIR\${APP_EXECUTABLE_FILENAME}"
!define BROKERBENCH_LINKS "Software\Classes\kafka"
; A link can contain quotes, and so become several arguments. Chromium ignores those after `--`, and --open-url makes the app reject them.
!define BROKERBENCH_LINK_COMMAND '"${BROKERBENCH_APP}" --open-url -- "%1"'

; Sets $2 to the characters of the path that mean the same in a script under every code page.
!macro keepPortableCharacters path
  ${StrFilter} "${path}" "12" " \:.-_~()" "" $2
!macroend

; Sets $1 to the app's path for a script. cmd reads scripts in the console's code page, so other characters must come from a variable.
!macro findScriptPath
  StrCpy $1 "${BROKERBENCH_APP}"
  !insertmacro keepPortableCharacters $1
  ${If} $2 != $1
    StrLen $3 "$PROFILE\"
    StrCpy $1 "${BROKERBENCH_APP}" "" $3
    !insertmacro keepPortableCharacters $1
    ${If} "$PROFILE\$2" == "${BROKERBENCH_APP}"
      StrCpy $1 "%USERPROFILE%\$2"
    ${Else}
      StrCpy $1 "%BROKERBENCH_APP%"
      WriteRegStr HKCU Environment BROKERBENCH_APP "${BROKERBENCH_APP}"
      SendMessage ${HWND_BROADCAST} ${WM_SETTINGCHANGE} 0 "STR:Environment" /TIMEOUT=1000
    ${EndIf}
  ${EndIf}
!macroend

!macro customInstall
  WriteRegStr SHELL_CONTEXT "${BROKERBENCH_LINKS}" "" "URL:Kafka cluster"
  WriteRegStr SHELL_CONTEXT "${BROKERBENCH_LINKS}" "URL Protocol" ""
  WriteRegStr SHELL_CONTEXT "${BROKERBENCH_LINKS}\shell\open\command" "" '${BROKERBENCH_LINK_COMMAND}'
  SetShellVarContext current
  !insertmacro findScriptPath
  ClearErrors
  FileOpen $0 "${BROKERBENCH_COMMAND}" w
  ${IfNot} ${Errors}
    ; Without `--`, Electron exits silently if a value follows an argument such as localhost:9092.
    FileWrite $0 '@setlocal DisableDelayedExpansion$\r$\n@"$1" -- %*$\r$\n'
    FileClose $0
  ${EndIf}
  ${If} $installMode == "all"
    SetShellVarContext all
  ${EndIf}
!macroend

!macro customUnInstall
  ; Another program may have taken over the links.
  ReadRegStr $0 SHELL_CONTEXT "${BROKERBENCH_LINKS}\shell\open\command" ""
  ${If} $0 == '${BROKERBENCH_LINK_COMMAND}'
    DeleteRegKey SHELL_CONTEXT "${BROKERBENCH_LINKS}"
  ${EndIf}
  DeleteRegValue HKCU Environment BROKERBENCH_APP
  SetShellVarContext current
  Delete "${BROKERBENCH_COMMAND}"
  ${If} $installMode == "all"
    SetShellVarContext all
  ${EndIf}
!macroend
