
// A change of language or theme loads the page again. If that could lose something, this script
// changes the page in place.

// These hidden fields belong to what the user sees in the others.
const carriedField = /^(base|was\..*|unsent|unsent_to)$/;

function isCheckable(field) {
  return field.type === 'checkbox' || field.type === 'radio';
}

// holdsInput reports whether loading the page again would lose the field's value.
function holdsInput(field) {
  if (field.type === 'hidden') return field.name === 'unsent_to' && field.value !== '';
  if (isCheckable(field)) return field.checked !== field.defaultChecked;
  if (field.options) return field.selectedIndex !== Math.max(0, Array.from(field.options).findIndex(o => o.defaultSelected));
  return field.value !== field.defaultValue;
}

// fieldsOf returns a page's fields, by a key that is the same in each language.
function fieldsOf(page) {
  const fields = new Map();
  for (const field of page.querySelectorAll('input[name], select[name], textarea[name]')) {
    if (field.type === 'hidden' && !carriedField.test(field.name)) continue;
    let key = [field.form.getAttribute('action'), field.name, isCheckable(field) ? field.value : ''].join(' ');
    while (fields.has(key)) key += '+';
    fields.set(key, field);
  }
  return fields;
}

function hasInput() {
  return Array.from(fieldsOf(document).values()).some(holdsInput);
}

// isResult reports whether the page is the response to a successful change. The node shows that only once.
function isResult() {
  return 'done' in document.body.dataset && 'address' in document.body.dataset;
}

// adoptTranslation shows a fresh copy of the page with the user's input. It returns false, and changes
// nothing, if the copy has no place for some input, or would replace a result.
function adoptTranslation(fresh) {
  const fields = Array.from(fieldsOf(document)), twins = fieldsOf(fresh);
  const losesInput = fields.some(([key, field]) => holdsInput(field) && !twins.has(key));
  if (losesInput || isResult()) return false;
  copyOpenState(document, fresh);
  document.documentElement.lang = fresh.documentElement.lang;
  document.title = fresh.title;
  document.body.replaceWith(fresh.body);
  for (const [key, field] of fields.filter(([key]) => twins.has(key))) {
    let property = field.type === 'file' ? 'files' : 'value';
    if (isCheckable(field)) property = 'checked';
    twins.get(key)[property] = field[property];
  }
  document.dispatchEvent(new Event('translated'));
  document.getElementById('lang').focus();
  return true;
}

async function changeInPlace({form, name, value}) {
  const body = new URLSearchParams({next: form.elements.next.value, [name]: value});
  const isTheme = name === 'theme';
  const request = fetch(form.action, {method: 'POST', body, redirect: isTheme ? 'manual' : 'follow'});
  const html = request.then(response => response.text()).catch(() => '');
  if (isTheme) {
    document.documentElement.dataset.theme = value;
    return;
  }
  if (adoptTranslation(new DOMParser().parseFromString(await html, 'text/html'))) return;
  const note = document.getElementById('postponed') || document.createElement('p');
  Object.assign(note, {id: 'postponed', className: 'note', textContent: form.dataset.postponed});
  note.setAttribute('role', 'status');
  document.getElementById('main').prepend(note);
}

document.addEventListener('click', event => {
  const button = event.target.closest('.prefs button[name]');
  const mayLose = button && (isResult() || hasInput());
  if (!mayLose) return;
  event.preventDefault();
  changeInPlace(button);
});

// After Back, a browser can show the response to a form from its memory, without asking what is true by now.
window.addEventListener('pageshow', ({persisted}) => {
  if (persisted && location.pathname.startsWith('/forms/') && !hasInput()) location.reload();
});
