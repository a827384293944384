
// numberLines shows line numbers beside the policy, and selects the line of the first error.
function numberLines(text, numbers) {
  const count = () => {
    const lines = text.value.split('\n').length;
    if (numbers.dataset.lines !== String(lines)) {
      numbers.dataset.lines = lines;
      // The empty lines make up for the height of a horizontal scroll bar.
      numbers.value = Array.from({length: lines}, (_, i) => i + 1).join('\n') + '\n\n';
      numbers.style.width = `${String(lines).length + 2}ch`;
    }
    numbers.scrollTop = text.scrollTop;
  };
  numbers.hidden = false;
  count();
  text.addEventListener('input', count);
  text.addEventListener('scroll', () => { numbers.scrollTop = text.scrollTop; });

  const line = Number(text.dataset.line), lines = text.value.split('\n');
  if (line > 0 && line <= lines.length) {
    const start = lines.slice(0, line - 1).reduce((sum, l) => sum + l.length + 1, 0);
    text.setSelectionRange(start, start + lines[line - 1].length);
    text.focus({preventScroll: true});
    text.scrollTo(0, (line - 4) * parseFloat(getComputedStyle(text).lineHeight));
  }
}

// keepVersionLine puts the version back into the first line, if the user has replaced the whole text
// or typed above that line. The browser then restores it with the text.
function keepVersionLine(text) {
  const versionLine = /^# smppbridge policy version \d+\n/m;
  const found = versionLine.exec(text.value);
  if (found && found.index === 0) return;
  const first = found ? found[0] : `# smppbridge policy version ${text.form.elements.base.value}\n`;
  text.value = first + text.value.replace(versionLine, '');
}

forEachOnPage('.editor', ({firstElementChild: numbers, lastElementChild: text}) => {
  numberLines(text, numbers);
  text.addEventListener('change', () => keepVersionLine(text));
});
