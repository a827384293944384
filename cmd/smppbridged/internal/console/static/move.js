
// A file that is too large is refused before it travels.
for (const input of document.querySelectorAll('input[data-max-mib]')) {
  input.addEventListener('change', () => {
    const tooLarge = input.files[0]?.size > input.dataset.maxMib * 2 ** 20;
    input.setCustomValidity(tooLarge ? input.dataset.tooLarge : '');
    input.reportValidity();
  });
}

// A link into a closed row or panel opens it. Only recent browsers do that by themselves.
document.addEventListener('click', event => {
  const link = event.target.closest('.flow a[href^="#"]');
  const closed = link && document.getElementById(link.hash.slice(1))?.closest('details');
  if (closed) closed.open = true;
});
