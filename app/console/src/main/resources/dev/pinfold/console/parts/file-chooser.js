// Selection of files and folders, with the browser's pickers or by drag and drop.

import { html, render } from '../lit-html/lit-html.js'
import { Problem } from '../core/api.js'
import { size, t } from '../core/text.js'
import { say, text, trouble } from './bits.js'

const NAMES_SHOWN = 3

/** Lists the files at or below a dropped entry. */
async function walk (entry, parent = '') {
  const path = parent + entry.name
  if (entry.isFile) return [{ path, file: await new Promise((resolve, reject) => entry.file(resolve, reject)) }]
  const reader = entry.createReader()
  const found = []
  // Each call returns only some of the entries.
  for (let some; (some = await new Promise((resolve, reject) => reader.readEntries(resolve, reject))).length;) {
    found.push(await Promise.all(some.map(child => walk(child, `${path}/`))))
  }
  return found.flat(2)
}

/** A file that a script has put into the drag has no entry. */
function dropped (item) {
  const entry = item.webkitGetAsEntry()
  const file = item.getAsFile()
  return entry ? walk(entry) : [{ path: file.name, file }]
}

export class FileChooser {
  /** @type {Array<{path: string, file: File}>} */
  files = []
  #summary = document.createElement('div')

  /** The names of the chosen files and folders, without the contents of the folders. */
  get roots () {
    return [...new Set(this.files.map(({ path }) => path.split('/')[0]))]
  }

  get label () {
    const { roots } = this
    return `${roots.slice(0, NAMES_SHOWN).join(', ')}${roots.length > NAMES_SHOWN ? ` ${t('more', { count: roots.length - NAMES_SHOWN })}` : ''}`
  }

  choose (files) {
    this.files = files
    const bytes = files.reduce((sum, { file }) => sum + file.size, 0)
    render(files.length ? html`<p><b>${text(this.label)}</b></p><p class="quiet">${t('upload.count', { count: files.length })}, ${size(bytes)}</p>` : '', this.#summary)
  }

  #pick = ({ target }) => {
    // Chromium turns the backslashes of a relative path into slashes.
    this.choose([...target.files].map(file => ({ path: file.webkitRelativePath.slice(0, -file.name.length) + file.name, file })))
    // Otherwise, choosing the same files again would raise no event.
    target.value = ''
  }

  #drag = async event => {
    if (!event.dataTransfer.types.includes('Files')) return
    event.preventDefault()
    event.currentTarget.classList.toggle('over', event.type === 'dragover')
    if (event.type !== 'drop') return
    this.choose([])
    render(t('live.loading'), this.#summary)
    try {
      this.choose((await Promise.all([...event.dataTransfer.items].filter(item => item.kind === 'file').map(dropped))).flat())
    } catch (error) {
      this.choose([])
      say(trouble(new Problem(0, { code: 'file_unreadable', details: { error: error.message } })))
    }
  }

  view = () => html`
    <div class="drop" @dragover=${this.#drag} @dragleave=${this.#drag} @drop=${this.#drag}>
      <p>${t('upload.drop')}</p>
      <div class="bar">
        <label class="button">${t('upload.choose.files')}<input class="unseen" type="file" multiple @change=${this.#pick}></label>
        <label class="button">${t('upload.choose.folder')}<input class="unseen" type="file" webkitdirectory @change=${this.#pick}></label>
      </div>
      <div role="status">${this.#summary}</div>
    </div>`
}
